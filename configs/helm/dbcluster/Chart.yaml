apiVersion: v2
name: dbcluster
description: Isolated, replicated SQLite databases on demand
type: application
# The version of the chart. `image.tag` chooses the version of dbcluster.
version: 0.2.0
kubeVersion: ">=1.27.0-0"
home: https://github.com/dbcluster/dbcluster
