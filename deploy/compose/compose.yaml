# Three ais nodes on one machine. docs/guides/containers.md shows how to create the files in secrets/.
# This file needs Docker Compose 2.24 or later.
name: ais

x-node: &node
  image: ais
  pull_policy: never # the image is built locally; "ais" on a public registry is not this project
  restart: unless-stopped
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 2m
  secrets: [cluster-secret, root-access-key, root-secret-key]
  environment:
    AIS_BOOTSTRAP: ais1:8080,ais2:8080,ais3:8080
    AIS_MEMORY: ${AIS_MEMORY:-1GiB} # of each node; without it, each would take half of the machine
    AIS_CLUSTER_SECRET_FILE: /run/secrets/cluster-secret
    AIS_ROOT_ACCESS_KEY_FILE: /run/secrets/root-access-key
    AIS_ROOT_SECRET_KEY_FILE: /run/secrets/root-secret-key

# Each node advertises its host name, which is also its name in the DNS of the Compose network.
services:
  ais1:
    <<: *node
    hostname: ais1
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["ais1:/var/lib/ais"]
  ais2:
    <<: *node
    hostname: ais2
    ports: ["127.0.0.1:8090:8080"]
    volumes: ["ais2:/var/lib/ais"]
  ais3:
    <<: *node
    hostname: ais3
    ports: ["127.0.0.1:8100:8080"]
    volumes: ["ais3:/var/lib/ais"]

  # docker compose run --rm apply [--dry-run] [--prune]
  apply:
    image: ais
    pull_policy: never
    profiles: [apply]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    depends_on: [ais1, ais2, ais3]
    healthcheck: {disable: true}
    entrypoint: [/usr/bin/ais, apply, --file=/etc/ais/cluster.yaml, --wait=5m]
    configs: [{source: cluster, target: /etc/ais/cluster.yaml}]
    secrets: [root-access-key, root-secret-key]
    env_file: [{path: ./secrets/apply.env, required: false}] # the variables that the file names as {env: NAME}
    environment:
      AIS_ENDPOINT: http://ais1:8080
      AIS_ACCESS_KEY_FILE: /run/secrets/root-access-key
      AIS_SECRET_KEY_FILE: /run/secrets/root-secret-key

configs:
  cluster: {file: "${AIS_APPLY_FILE:-./cluster.yaml}"}

volumes:
  ais1:
  ais2:
  ais3:

secrets:
  cluster-secret: {file: ./secrets/cluster-secret}
  root-access-key: {file: ./secrets/root-access-key}
  root-secret-key: {file: ./secrets/root-secret-key}
