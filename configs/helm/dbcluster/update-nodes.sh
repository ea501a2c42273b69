#!/bin/sh
# Replaces the pods of a release that differ from their StatefulSet, and ends when all are ready. It is safe to interrupt and to repeat.
#
#   sh update-nodes.sh RELEASE [NAMESPACE]
#
# It evicts the pods, and deletes none. So the disruption budget keeps each ready node running while another node is not ready.
set -eu
release=${1:?name the Helm release: sh update-nodes.sh RELEASE [NAMESPACE]}
namespace=${2:-}
nodes="app.kubernetes.io/name=dbcluster,app.kubernetes.io/instance=$release,app.kubernetes.io/component=node"
said=

# Takes a kind, labels, and the fields of one line for each object.
list() { kubectl get "$1" ${namespace:+"--namespace=$namespace"} "--selector=$2" "--output=jsonpath={range .items[*]}$3{'\n'}{end}"; }

say() {
  [ "$1" = "$said" ] || echo "$1"
  said=$1
}

# Takes the name and uid of a pod. The uid spares a new pod of the same name.
evict() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"},"deleteOptions":{"preconditions":{"uid":"%s"}}}' "$1" "$2" |
    kubectl create "--raw=/api/v1/namespaces/$namespace/pods/$1/eviction" --filename=- 2>&1 >/dev/null
}

while :; do
  state=$(list statefulsets "$nodes" '{.metadata.namespace},{.metadata.generation},{.status.observedGeneration},{.status.updateRevision},{.spec.replicas},{.status.updatedReplicas},{.status.availableReplicas}')
  if [ -z "$state" ]; then
    echo "found no StatefulSet of the release $release: check its name and namespace with helm list" >&2
    exit 1
  fi
  IFS=, read -r namespace generation observed revision wanted updated ready <<END
$state
END
  if [ "$generation" = "$observed" ]; then
    old=$(list pods "$nodes,controller-revision-hash!=$revision" '{.metadata.name},{.metadata.uid}')
    [ -n "$old" ] || [ "$updated" != "$wanted" ] || [ "$ready" != "$wanted" ] || break
    news="${ready:-0} of $wanted nodes are ready"
    for pod in $old; do
      if refusal=$(evict "${pod%,*}" "${pod#*,}"); then
        news="Replacing ${pod%,*}"
        break
      fi
      case $refusal in
        *TooManyRequests* | *NotFound* | *Conflict*) ;;
        *) echo "$refusal" >&2 && exit 1 ;;
      esac
    done
    say "$news"
  fi
  sleep 2
done
echo "All $wanted nodes are up to date and ready"
