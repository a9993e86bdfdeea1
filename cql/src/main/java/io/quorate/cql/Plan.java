package io.quorate.cql;

import io.quorate.cql.parser.ParsedStatement;
import io.quorate.cql.read.Explanation;
import io.quorate.cql.read.SelectPlan;
import io.quorate.cql.system.VirtualTable;
import io.quorate.cql.transaction.TransactionPlan;
import io.quorate.cql.write.ModificationPlan;
import io.quorate.metadata.schema.TableMetadata;
import io.quorate.protocol.ResultMetadata;
import java.util.List;

/** A planned statement, which was checked against the schema. Immutable. */
sealed interface Plan {

  /** The columns of the result; empty if there is none. */
  default ResultMetadata result() {
    return ResultMetadata.EMPTY;
  }

  /** The tables of the plan, and those of its views. A change of one makes the plan invalid. */
  List<TableMetadata> tables();

  record Read(SelectPlan select) implements Plan {
    @Override
    public ResultMetadata result() {
      return select.selection().metadata();
    }

    @Override
    public List<TableMetadata> tables() {
      return List.of(select.table().stored());
    }
  }

  /** A read from a virtual table. */
  record ReadVirtual(SelectPlan select, VirtualTable table) implements Plan {
    @Override
    public ResultMetadata result() {
      return select.selection().metadata();
    }

    @Override
    public List<TableMetadata> tables() {
      return List.of();
    }
  }

  /** Shows the plan of a read. */
  record Explained(SelectPlan select) implements Plan {
    @Override
    public ResultMetadata result() {
      return Explanation.COLUMNS;
    }

    @Override
    public List<TableMetadata> tables() {
      return List.of(select.table().stored());
    }
  }

  record Write(ModificationPlan modification) implements Plan {
    @Override
    public List<TableMetadata> tables() {
      return List.of(modification.table());
    }
  }

  record WriteBatch(List<ModificationPlan> modifications, boolean logged) implements Plan {
    @Override
    public List<TableMetadata> tables() {
      return modifications.stream().map(ModificationPlan::table).distinct().toList();
    }
  }

  record Transact(TransactionPlan transaction) implements Plan {
    @Override
    public ResultMetadata result() {
      return transaction.result();
    }

    @Override
    public List<TableMetadata> tables() {
      return transaction.tables();
    }
  }

  /**
   * A statement without a plan, which is checked when it is executed.
   *
   * @param text the statement for logs, without its password
   */
  record Direct(ParsedStatement statement, String text) implements Plan {
    @Override
    public List<TableMetadata> tables() {
      return List.of();
    }
  }
}
