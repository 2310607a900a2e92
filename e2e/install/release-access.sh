#!/usr/bin/env bash
# Tests the check with which `make release` begins, against a registry with a password on 127.0.0.1.
set -euo pipefail
for tool in docker-registry htpasswd skopeo helm cosign; do
    command -v "$tool" >/dev/null || { echo "e2e: skipped the release's logins: needs $tool"; exit 0; }
done
PYTHONPATH=$(realpath "$(dirname "$0")/../../Scripts/release")
work=$(mktemp -d)
cd "$work"
# The tools must neither read nor change the user's logins.
export PYTHONPATH HOME=$work XDG_RUNTIME_DIR=$work XDG_CONFIG_HOME=$work SSL_CERT_FILE=$work/certificate
unset DOCKER_CONFIG REGISTRY_AUTH_FILE HELM_CONFIG_HOME HELM_REGISTRY_CONFIG
host=127.0.0.1:$(python3 -Bc 'import stage; print(stage.free_port())')

expect() {
    found=$(python3 -Bc "import release_access; print(release_access.access_problem('$host/team', '0.1.0'))")
    [[ $found == "$2"* ]] || { echo "e2e: NOT TRUE: $1: $found"; exit 1; }
    echo "e2e: $1"
}

expect "a registry that is down stops a release" "skopeo cannot connect"
openssl req -x509 -newkey rsa:2048 -nodes -keyout key -out certificate -subj /CN=registry \
    -addext subjectAltName=IP:127.0.0.1 2>/dev/null
htpasswd -Bbn user secret >users
echo "{version: '0.1', storage: {inmemory: {}}, auth: {htpasswd: {realm: test, path: users}},
    http: {addr: '$host', tls: {certificate: certificate, key: key}}}" >registry.yaml
docker-registry serve registry.yaml >log 2>&1 &
trap 'kill $!; rm -rf "$work"' EXIT
for _ in $(seq 300); do grep -qs 'listening on' log && break; sleep 0.1; done

expect "so does a missing login" "skopeo has no access"
skopeo login -u user -p secret "$host" >/dev/null
expect "skopeo's login is not enough" "helm has no access"
skopeo logout "$host" >/dev/null
cosign login -u user -p secret "$host" 2>/dev/null
expect "cosign's login is enough, also for new repositories" None
