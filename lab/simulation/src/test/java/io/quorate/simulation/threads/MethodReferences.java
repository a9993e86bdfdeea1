package io.quorate.simulation.threads;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.constant.ConstantDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.DirectMethodHandleDesc.Kind;
import java.lang.constant.DynamicCallSiteDesc;
import java.lang.constant.MethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns a reference such as {@code map::get} into a lambda. Otherwise the call would be in a class
 * that the JVM generates, and that cannot be woven.
 */
final class MethodReferences {
  private record Lambda(String name, MethodTypeDesc type, DirectMethodHandleDesc target) {}

  private final ClassModel owner;
  private final List<Lambda> lambdas = new ArrayList<>();

  private MethodReferences(ClassModel owner) {
    this.owner = owner;
  }

  static ClassModel expand(ClassFile format, ClassModel type) {
    if (type.constantPool().bootstrapMethodCount() == 0) {
      return type;
    }
    MethodReferences references = new MethodReferences(type);
    return format.parse(
        format.transformClass(
            type,
            ClassTransform.transformingMethodBodies(references::replace)
                .andThen(ClassTransform.endHandler(references::addLambdas))));
  }

  private void replace(CodeBuilder code, CodeElement element) {
    if (!(element instanceof InvokeDynamicInstruction call
        && call.bootstrapMethod().methodName().equals("metafactory")
        && call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc target
        && (target.kind() == Kind.VIRTUAL || target.kind() == Kind.INTERFACE_VIRTUAL)
        && MethodWeaver.mayBeShared(target.owner().descriptorString().replaceAll("^L|;$", "")))) {
      code.with(element);
      return;
    }
    MethodTypeDesc captured = call.typeSymbol();
    MethodTypeDesc type =
        captured.parameterCount() == 0
            ? target.invocationType()
            : target.invocationType().changeParameterType(0, captured.parameterType(0));
    String name = "reference$" + lambdas.size();
    lambdas.add(new Lambda(name, type, target));
    Kind kind = owner.flags().has(AccessFlag.INTERFACE) ? Kind.INTERFACE_STATIC : Kind.STATIC;
    ConstantDesc[] arguments = call.bootstrapArgs().toArray(ConstantDesc[]::new);
    arguments[1] = MethodHandleDesc.ofMethod(kind, owner.thisClass().asSymbol(), name, type);
    code.invokedynamic(
        DynamicCallSiteDesc.of(
            call.bootstrapMethod(), call.name().stringValue(), captured, arguments));
  }

  private void addLambdas(ClassBuilder out) {
    int flags = ClassFile.ACC_PRIVATE | ClassFile.ACC_STATIC | ClassFile.ACC_SYNTHETIC;
    lambdas.forEach(
        each -> out.withMethodBody(each.name, each.type, flags, code -> call(code, each)));
  }

  private static void call(CodeBuilder code, Lambda lambda) {
    for (int i = 0; i < lambda.type.parameterCount(); i++) {
      code.loadLocal(TypeKind.from(lambda.type.parameterType(i)), code.parameterSlot(i));
    }
    DirectMethodHandleDesc target = lambda.target;
    code.invoke(
        target.isOwnerInterface() ? Opcode.INVOKEINTERFACE : Opcode.INVOKEVIRTUAL,
        target.owner(),
        target.methodName(),
        MethodTypeDesc.ofDescriptor(target.lookupDescriptor()),
        target.isOwnerInterface());
    code.return_(TypeKind.from(lambda.type.returnType()));
  }
}
