# An image with node, gateway, the dbcluster command and rqlited. Build it in the installed package or in a deployed
# folder, not in the repository:
#   docker build -t dbcluster .
FROM rqlite/rqlite:8.43.4 AS rqlite

# Alpine, because that rqlited is linked to its C library.
FROM node:24-alpine
COPY --from=rqlite /bin/rqlited /usr/local/bin/
COPY package.json /opt/dbcluster/
COPY dist /opt/dbcluster/dist
RUN ln -s /opt/dbcluster/dist/dbcluster.js /usr/local/bin/dbcluster \
 && ln -s /opt/dbcluster/dist/node.js /usr/local/bin/dbcluster-node \
 && ln -s /opt/dbcluster/dist/gateway.js /usr/local/bin/dbcluster-gateway \
 && chmod 755 /opt/dbcluster/dist/*.js \
 && install -d -o node -g node -m 700 /var/lib/dbcluster \
 # Mount your own configuration over these, or set DBCLUSTER_... variables.
 && install -d /etc/dbcluster && touch /etc/dbcluster/node.yaml /etc/dbcluster/gateway.yaml

ENV NODE_ENV=production \
    DBCLUSTER_NODE__DATA_DIR=/var/lib/dbcluster \
    DBCLUSTER_GATEWAY__MEMBERS_FILE=/var/lib/dbcluster/gateway-members.json \
    DBCLUSTER_METRICS__LISTEN=0.0.0.0:9100
USER node
WORKDIR /var/lib
VOLUME /var/lib/dbcluster
EXPOSE 4001 9100
HEALTHCHECK --interval=5s --start-period=60s CMD wget -q -O /dev/null http://127.0.0.1:9100/metrics
# For a gateway: docker run dbcluster /opt/dbcluster/dist/gateway.js --config /etc/dbcluster/gateway.yaml
ENTRYPOINT ["node"]
CMD ["/opt/dbcluster/dist/node.js", "--config", "/etc/dbcluster/node.yaml"]
