package io.quorate.system.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.quorate.environment.TlsMode;
import io.quorate.lab.AllCommands;
import io.quorate.node.config.ConfigFile;
import io.quorate.node.config.Machine;
import io.quorate.node.config.NodeConfig;
import io.quorate.node.config.TlsConfig;
import io.quorate.system.Clients;
import io.quorate.system.InProcessNode;
import io.quorate.system.Subnet;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Compares the objects of the Helm chart with the schema of Kubernetes, with the image and with a
 * node. If this breaks, {@code helm install} refuses them, or the pods never become ready.
 */
@Tag("ci")
class KubernetesTest {
  private static final Path DOCKER = Path.of("../../docker");
  private static final String ADDRESS = Subnet.reserve().address(1);

  private static final Map<String, Class<?>> KINDS =
      Map.of(
          "v1 Service", Service.class,
          "apps/v1 StatefulSet", StatefulSet.class,
          "policy/v1 PodDisruptionBudget", PodDisruptionBudget.class);

  /** Refuses unknown keys, which the classes of the model would keep as they are. */
  private static final ObjectMapper STRICT =
      new ObjectMapper()
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                private static final long serialVersionUID = 1;

                @Override
                public Boolean hasAnySetter(Annotated annotated) {
                  return false;
                }
              });

  private final List<Service> services = new ArrayList<>();
  private final List<PodDisruptionBudget> budgets = new ArrayList<>();
  private StatefulSet nodes = new StatefulSet();

  private static String rendered = "";

  @BeforeAll
  static void render() throws Exception {
    assumeTrue(
        new ProcessBuilder("sh", "-c", "command -v helm").start().waitFor() == 0, "needs helm");
    String values = "image=quorate,backup.s3.url=s3://bucket/a,config.datacenter=vienna";
    rendered = helm(0, "template quorate helm/quorate --set " + values);
  }

  @BeforeEach
  void readManifests() {
    for (Object manifest : parse(rendered)) {
      switch (manifest) {
        case Service service -> services.add(service);
        case PodDisruptionBudget budget -> budgets.add(budget);
        case StatefulSet set -> nodes = set;
        default -> throw new AssertionError("unexpected: " + manifest);
      }
    }
  }

  private static List<Object> parse(String yaml) {
    List<Object> manifests = new ArrayList<>();
    for (Object document : new Load(LoadSettings.builder().build()).loadAllFromString(yaml)) {
      Map<?, ?> keys = (Map<?, ?>) document;
      Class<?> kind = KINDS.get(keys.get("apiVersion") + " " + keys.get("kind"));
      if (kind != null) {
        manifests.add(STRICT.convertValue(keys, kind));
      }
    }
    return manifests;
  }

  @Test
  void aKeyThatKubernetesDoesNotKnowIsFound() {
    assertThatThrownBy(() -> parse(rendered.replace("periodSeconds", "periodSecond")))
        .hasMessageContaining("periodSecond");
  }

  private PodSpec pod() {
    return nodes.getSpec().getTemplate().getSpec();
  }

  private Container container() {
    assertThat(pod().getContainers()).hasSize(1);
    return pod().getContainers().getFirst();
  }

  private int port(String name) {
    return container().getPorts().stream()
        .filter(port -> port.getName().equals(name))
        .findFirst()
        .map(ContainerPort::getContainerPort)
        .orElseThrow();
  }

  @Test
  void servicesAndTheBudgetFindThePods() {
    Map<String, String> labels = nodes.getSpec().getTemplate().getMetadata().getLabels();
    assertThat(nodes.getSpec().getSelector().getMatchLabels()).isEqualTo(labels);
    assertThat(budgets)
        .singleElement()
        .satisfies(budget ->
            assertThat(budget.getSpec().getSelector().getMatchLabels()).isEqualTo(labels));
    assertThat(services)
        .hasSize(2)
        .allSatisfy(service -> {
          assertThat(service.getSpec().getSelector()).isEqualTo(labels);
          // Clients must find a node that is cut off, and nodes one that starts.
          assertThat(service.getSpec().getPublishNotReadyAddresses()).isTrue();
          for (ServicePort port : service.getSpec().getPorts()) {
            assertThat(port.getPort()).isEqualTo(port(port.getName()));
          }
        })
        .anySatisfy(service ->
            assertThat(service.getMetadata().getName())
                .isEqualTo(nodes.getSpec().getServiceName()));
  }

  /** Returns the settings of the first pod, as the entrypoint of the image writes them. */
  private NodeConfig settings() {
    Map<String, String> fields = Map.of("metadata.name", "quorate-0", "status.podIP", "10.1.2.3");
    StringBuilder yaml = new StringBuilder("listen_address: 0.0.0.0\n");
    for (EnvVar variable : container().getEnv()) {
      String key = variable.getName().replace("QUORATE_", "").toLowerCase(Locale.ROOT);
      if (!key.matches("heap|java_opts|cores|username|password_file|ca_file")) {
        String value =
            variable.getValueFrom() == null
                ? variable.getValue().replace("$(QUORATE_NODE_NAME)", "quorate-0")
                : fields.get(variable.getValueFrom().getFieldRef().getFieldPath());
        yaml.append(key).append(": ").append(value).append('\n');
      }
    }
    return ConfigFile.parse(
        "chart", yaml.toString(), Path.of("/"), new Machine(2L << 30, 4L << 30, 2));
  }

  @Test
  void theImageHasTheCommandsOfTheChart() {
    assertThat(rendered)
        .contains("quorate kubernetes zone ", "kubernetes, shrink, ", "kubernetes, restart, ");
    assertThat(AllCommands.commandLine().getSubcommands().get("kubernetes").getSubcommands())
        .containsKeys("zone", "shrink", "restart");
  }

  /** With parallel pods, a rolling update of Kubernetes would not look at the lower numbers. */
  @Test
  void onlyTheJobOfTheChartRestartsPods() {
    assertThat(nodes.getSpec().getUpdateStrategy())
        .extracting(strategy -> strategy.getType())
        .isEqualTo("OnDelete");
    assertThat(rendered).contains("helm.sh/hook: post-upgrade,post-rollback");
  }

  @Test
  void aPodCountsItsOwnCoresAndNotThoseOfItsMachine() throws Exception {
    assertThat(rendered).contains("-XX:ActiveProcessorCount=$(CORES)", "resource: requests.cpu");
    assertThat(helm(0, "template q helm/quorate --set image=q,resources.limits.cpu=4"))
        .contains("resource: limits.cpu");
    assertThat(install(1, ",resources.requests.cpu=null")).contains("resources.requests.cpu");
  }

  @Test
  void theChartGeneratesACertificateForItsNames() throws Exception {
    assertThat(settings().security().tls())
        .extracting(TlsConfig::clients, TlsConfig::admin)
        .containsOnly(TlsMode.REQUIRED);
    X509Certificate certificate = generated("tls.crt");
    certificate.verify(generated("ca.crt").getPublicKey());
    assertThat(certificate.getSubjectAlternativeNames())
        .<Object>extracting(name -> name.get(1))
        .contains("quorate", "*.quorate-nodes", "localhost", "127.0.0.1");
  }

  private static X509Certificate generated(String key) throws Exception {
    Matcher value = Pattern.compile("  " + key + ": (\\S+)").matcher(rendered);
    assertThat(value.find()).as(key).isTrue();
    byte[] pem = Base64.getDecoder().decode(value.group(1));
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(pem));
  }

  /** The applications of a running cluster cannot know the new authority yet. */
  @Test
  void anUpgradeDoesNotRequireACertificateThatItGenerates() throws Exception {
    String upgrade = "template q helm/quorate --is-upgrade --set image=q";
    assertThat(helm(1, upgrade)).contains("tls.required");
    helm(0, upgrade + ",tls.required=false");
  }

  @Test
  void theNodesFindEachOtherAndDriversGetAddresses() {
    NodeConfig config = settings();
    assertThat(config.security().access().allowsAnonymous()).isFalse();
    List<String> names =
        IntStream.range(0, nodes.getSpec().getReplicas())
            .mapToObj(pod ->
                nodes.getMetadata().getName() + "-" + pod + "." + nodes.getSpec().getServiceName())
            .toList();
    assertThat(config.seeds()).extracting(seed -> seed.host()).isEqualTo(names);
    assertThat(config.seeds()).contains(config.internode());
    assertThat(config.datacenter()).isEqualTo("vienna");
    assertThat(config.backups().bucket().url("")).isEqualTo("s3://bucket/a");
    assertThat(config.nativeTransport()).hasToString("10.1.2.3:9042");
    assertThat(port("internode")).isEqualTo(config.addresses().internodePort());
    assertThat(port("cql")).isEqualTo(config.addresses().nativeTransportPort());
    assertThat(port("admin")).isEqualTo(config.addresses().adminPort());
    assertThat(pod().getEnableServiceLinks()).isFalse();
  }

  @Test
  void theImageHasTheUserTheVolumeAndTheCommand() throws IOException {
    String dockerfile = Files.readString(DOCKER.resolve("Dockerfile"));
    assertThat(dockerfile)
        .contains("chown " + pod().getSecurityContext().getRunAsUser() + ":0 ")
        .contains("VOLUME " + container().getVolumeMounts().getFirst().getMountPath() + "\n")
        .contains("> " + drain().getFirst() + " ");
  }

  private List<String> drain() {
    return container().getLifecycle().getPreStop().getExec().getCommand();
  }

  private static int statusOf(Probe probe) {
    String path = probe.getHttpGet().getPath();
    return Clients.admin(ADDRESS).ask("GET", path, Map.of()).status();
  }

  /** Otherwise Kubernetes would kill a node that is drained, or send clients to it. */
  @Test
  void aNodeAnswersTheProbesUntilItIsDrained(@TempDir Path directory) throws Exception {
    Container container = container();
    assertThat(
            List.of(
                container.getStartupProbe(),
                container.getLivenessProbe(),
                container.getReadinessProbe()))
        .extracting(probe -> probe.getHttpGet().getPort().getStrVal())
        .containsOnly("admin");
    try (InProcessNode server = new InProcessNode(directory, ADDRESS, "")) {
      server.awaitReady();
      assertThat(statusOf(container.getStartupProbe())).isEqualTo(200);
      assertThat(statusOf(container.getReadinessProbe())).isEqualTo(200);
      server.tool(0, drain().subList(1, drain().size()).toArray(String[]::new));
      assertThat(statusOf(container.getLivenessProbe())).isEqualTo(200);
      assertThat(statusOf(container.getReadinessProbe())).isEqualTo(503);
    }
  }

  /** Returns the notes or the error of an installation with some values. */
  private static String install(int code, String values) throws Exception {
    String output =
        helm(code, "install quorate helm/quorate --dry-run=client --set image=q" + values);
    return output.substring(Math.max(0, output.indexOf("NOTES:")));
  }

  private static String helm(int code, String words) throws Exception {
    Process helm =
        new ProcessBuilder(("helm " + words).split(" "))
            .directory(DOCKER.toFile())
            .redirectErrorStream(code != 0)
            .start();
    String output = new String(helm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    String errors = new String(helm.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(helm.waitFor()).as("%s%s", errors, output).isEqualTo(code);
    return output;
  }

  @Test
  void theNotesSayWhenPasswordsTravelWithoutTls() throws Exception {
    assertThat(install(0, "")).doesNotContain("WARNING");
    assertThat(install(0, ",config.client_tls=off"))
        .contains("Passwords and rows travel without TLS");
    assertThat(install(0, ",tls.secretName=t,tls.required=false")).contains("without TLS");
    assertThat(install(0, ",tls.secretName=t")).doesNotContain("WARNING");
    assertThat(install(0, ",config.allow_anonymous=true,config.superuser_password_file=none"))
        .contains("without a login");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "tls.enabled=true | enabled",
        "encryption.secretname=keys | secretname",
        "networkPolicy.client=a | client",
        "backup.s3.secretName=s3 | backup.s3.url",
        "networkPolicy.enabled=false,networkPolicy.administrators[0].podSelector.matchLabels.a=b | no effect",
        "tls.secretName=t,config.client_tls=optional | config.client_tls",
        "encryption.secretName=keys,config.encryption_key_file=none | config.encryption_key_file",
        "config.allow_anonymous=true | superuser_password_file"
      })
  void aProtectionWithoutEffectIsRefused(String values, String message) throws Exception {
    assertThat(install(1, "," + values)).contains(message);
  }
}
