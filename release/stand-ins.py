"""Imitates Maven Central, its Portal and the releases of GitHub for release/test-publish.

It listens with TLS on the loopback address, and keeps its files in the working directory:

  port       the port that it has got
  refuse     written by the test: a request whose first line contains this text gets an error
  central/   the published Maven repository
  assets/    the files of the published release
"""

import base64
import email
import hashlib
import io
import json
import ssl
import subprocess
import zipfile
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import parse_qsl, urlsplit
from xml.etree import ElementTree

TOKEN = "Bearer " + base64.b64encode(b"user:password").decode()
REQUIRED = ["name", "description", "url", "scm/url", "scm/connection", "developers/developer/name"]

deployments = []
releases = []


def violations(bundle):
    """Checks the requirements of Central. The key ring of gpg stands for the key servers."""
    files = {name: bundle.read(name) for name in bundle.namelist()}
    for name, content in files.items():
        if name.endswith((".md5", ".sha1", ".asc")):
            continue
        for kind in "md5", "sha1":
            if files.get(f"{name}.{kind}", b"").decode().strip() != hashlib.new(kind, content).hexdigest():
                yield f"{name}: wrong {kind}"
        Path("signature").write_bytes(files.get(name + ".asc", b""))
        if subprocess.run(["gpg", "--verify", "signature", "-"], input=content).returncode != 0:
            yield f"{name}: invalid signature"
        if Path("central", name).exists():
            yield f"{name}: already exists"
        if name.endswith(".pom"):
            pom = ElementTree.fromstring(content)
            inherits = pom.find("{*}parent") is not None
            for path in REQUIRED + ([] if inherits else ["licenses/license/name"]):
                if not pom.findtext("{*}" + path.replace("/", "/{*}")):
                    yield f"{name}: no {path}"
            if pom.findtext("{*}packaging") != "pom":
                for jar in ".jar", "-sources.jar", "-javadoc.jar":
                    if name.removesuffix(".pom") + jar not in files:
                        yield f"{name}: no {jar}"


class Handler(BaseHTTPRequestHandler):
    def serve(self):
        url = urlsplit(self.path)
        path, query = url.path.split("/")[1:], dict(parse_qsl(url.query))
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        refused = Path("refuse").read_text().strip()
        if refused and refused in self.requestline:
            status, answer = 403, {"message": "refused by the test"}
        elif path[0] == "central":
            file = Path(*path)
            status, answer = (200, file.read_bytes()) if file.is_file() else (404, b"")
        elif path[:3] == ["api", "v1", "publisher"]:
            status, answer = self.portal(path[3:], query, body)
        else:
            status, answer = self.github(path, query, body)
        content = answer if isinstance(answer, bytes) else json.dumps(answer).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(content)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(content)

    do_GET = do_HEAD = do_POST = do_PATCH = do_DELETE = serve

    def portal(self, path, query, body):
        if self.headers["Authorization"] != TOKEN:
            return 401, {"error": "invalid token"}
        match self.command, path:
            case "GET", ["published"]:
                folder = Path("central", *query["namespace"].split("."), query["name"], query["version"])
                return 200, {"published": folder.exists()}
            case "POST", ["upload"] if query["publishingType"] == "USER_MANAGED":
                head = f"Content-Type: {self.headers['Content-Type']}\r\n\r\n".encode()
                [part] = email.message_from_bytes(head + body).get_payload()
                assert part.get_param("name", header="Content-Disposition") == "bundle"
                bundle = zipfile.ZipFile(io.BytesIO(part.get_payload(decode=True)))
                errors = list(violations(bundle))
                states = ["VALIDATING", "FAILED" if errors else "VALIDATED"]
                deployments.append({"bundle": bundle, "errors": errors, "states": states})
                return 201, str(len(deployments) - 1).encode()
            case "POST", ["status"]:
                deployment = deployments[int(query["id"])]
                states = deployment["states"]
                state = states.pop(0) if len(states) > 1 else states[0]
                return 200, {"deploymentState": state, "errors": deployment["errors"]}
            case "POST", ["deployment", number] if deployments[int(number)]["states"] == ["VALIDATED"]:
                deployments[int(number)]["bundle"].extractall("central")
                deployments[int(number)]["states"] = ["PUBLISHING", "PUBLISHED"]
                return 204, b""
        return 404, {"error": "unknown request"}

    def github(self, path, query, body):
        match self.command, path:
            case "POST", ["api", "graphql"]:  # gh asks whether the tag exists
                return 200, {"data": {"repository": {"ref": {"id": "tag"}}}}
            case "GET", ["api", "v3", "repos", _, _, "releases"]:
                return 200, [release for release, _ in releases]
            case "POST", ["api", "v3", "repos", _, _, "releases"]:
                url = f"https://{self.headers['Host']}/release/{len(releases)}"
                release = json.loads(body) | {"url": url, "upload_url": url + "/assets{?name,label}"}
                releases.append((release, {}))
                return 201, release
            case "POST", ["release", number, "assets"]:
                releases[int(number)][1][query["name"]] = body
                return 201, {}
            case "PATCH", ["release", number]:
                release, assets = releases[int(number)]
                release.update(json.loads(body))
                Path("assets").mkdir()
                for name, content in assets.items():
                    Path("assets", name).write_bytes(content)
                return 200, release
        return 404, {"message": "unknown request"}


server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
tls.load_cert_chain("tls.crt", "tls.key")
server.socket = tls.wrap_socket(server.socket, server_side=True)
Path("port").write_text(str(server.server_port))
server.serve_forever()
