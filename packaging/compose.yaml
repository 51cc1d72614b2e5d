# Three members with a password, for development on one machine. Copy this file to your project, put the password of the
# user root into a file named "password" beside it, and run `docker compose up --wait`. The members run as user 1001, who
# must be able to read that file. Other services reach them at etcd1:2379, etcd2:2379 and etcd3:2379.
#
# The peer ports need no password, so they listen only on a network of the members. Do not attach other services to it.
# If its addresses are taken, set ETCD_PEER_NET to the first three numbers of another /24 network.
x-member: &member
  image: netcd:0.11.0
  pull_policy: never
  restart: unless-stopped
  secrets: [password]
  environment:
    ETCD_ROOT_PASSWORD_FILE: /run/secrets/password
    ETCD_DATA_DIR: /var/lib/etcd/data
    ETCD_INITIAL_CLUSTER: etcd1=http://peer1:2380,etcd2=http://peer2:2380,etcd3=http://peer3:2380

services:
  etcd1:
    <<: *member
    command: >-
      --name etcd1 --advertise-client-urls http://etcd1:2379 --initial-advertise-peer-urls http://peer1:2380
      --listen-peer-urls http://${ETCD_PEER_NET:-10.238.0}.11:2380
    volumes: ["etcd1:/var/lib/etcd"]
    networks:
      default: {}
      peers: { aliases: [peer1], ipv4_address: "${ETCD_PEER_NET:-10.238.0}.11" }
  etcd2:
    <<: *member
    command: >-
      --name etcd2 --advertise-client-urls http://etcd2:2379 --initial-advertise-peer-urls http://peer2:2380
      --listen-peer-urls http://${ETCD_PEER_NET:-10.238.0}.12:2380
    volumes: ["etcd2:/var/lib/etcd"]
    networks:
      default: {}
      peers: { aliases: [peer2], ipv4_address: "${ETCD_PEER_NET:-10.238.0}.12" }
  etcd3:
    <<: *member
    command: >-
      --name etcd3 --advertise-client-urls http://etcd3:2379 --initial-advertise-peer-urls http://peer3:2380
      --listen-peer-urls http://${ETCD_PEER_NET:-10.238.0}.13:2380
    volumes: ["etcd3:/var/lib/etcd"]
    networks:
      default: {}
      peers: { aliases: [peer3], ipv4_address: "${ETCD_PEER_NET:-10.238.0}.13" }

networks:
  peers:
    internal: true
    ipam:
      config: [{ subnet: "${ETCD_PEER_NET:-10.238.0}.0/24" }]

volumes:
  etcd1:
  etcd2:
  etcd3:

secrets:
  password:
    file: password
