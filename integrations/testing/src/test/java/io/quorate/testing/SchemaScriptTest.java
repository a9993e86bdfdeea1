package io.quorate.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.testing.SchemaScript.Part;
import org.junit.jupiter.api.Test;

/** If this breaks, a script loses statements, or is cut in the middle of one. */
class SchemaScriptTest {
  @Test
  void semicolonsInCommentsStringsAndBlocksEndNothing() {
    String script =
        """
        -- it's a comment;
        a 'it''s;--' ";" $$;'$$ /* ; */;;
        /* two
           lines */ begin batch b; 'APPLY BATCH'; apply batch;
        BEGIN TRANSACTION c; COMMIT TRANSACTION; // end;
        """;
    assertThat(SchemaScript.split(script))
        .containsExactly(
            new Part(2, "a 'it''s;--' \";\" $$;'$$ /* ; */"),
            new Part(4, "begin batch b; 'APPLY BATCH'; apply batch"),
            new Part(5, "BEGIN TRANSACTION c; COMMIT TRANSACTION"));
  }

  @Test
  void anUnfinishedStatementIsKept() {
    assertThat(SchemaScript.split("a;\nBEGIN BATCH b;"))
        .containsExactly(new Part(1, "a"), new Part(2, "BEGIN BATCH b;"));
  }
}
