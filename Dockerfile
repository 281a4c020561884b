# Builds the container image from the source: docs/operate/install.md.
#
# It uses no feature of BuildKit, because `gcloud builds submit --tag` may use Docker's older builder.

ARG NODE_IMAGE=docker.io/library/node:26-bookworm-slim
# Must be Debian: the image gets its C library and certificate authorities from Debian's packages.
ARG RUST_IMAGE=docker.io/library/rust:1.100.1-slim-bookworm

FROM ${NODE_IMAGE} AS console
WORKDIR /source/web-ui
COPY web-ui/package.json web-ui/package-lock.json ./
RUN npm ci --ignore-scripts --no-audit --no-fund
COPY . /source
RUN npm run build

FROM ${RUST_IMAGE} AS server
RUN apt-get update && apt-get install --yes --no-install-recommends python3
WORKDIR /source
COPY . .
COPY --from=console /source/web-ui/dist/ui /console
# A profile of Cargo.toml. `release` compiles faster and in less memory, and `dev` is only for tests.
ARG PROFILE=dist
RUN USHER_UI_DIST=/console cargo install --locked --path . --bin usher --profile "$PROFILE" --root /built
# The license texts of the console's libraries.
COPY --from=console /source/web-ui/node_modules web-ui/node_modules
RUN bash packaging/image/root.sh /built/bin/usher /image && chown 10001:10001 /image/var/lib/usher

# Must match packaging/image/archive.py.
FROM scratch
COPY --from=server /image/ /
LABEL org.opencontainers.image.title="usher" \
      org.opencontainers.image.description="License server" \
      org.opencontainers.image.version="0.6.0" \
      org.opencontainers.image.licenses="Apache-2.0"
USER 10001:10001
ENV PATH=/usr/bin
EXPOSE 4600 4601
VOLUME /var/lib/usher
HEALTHCHECK --interval=10s --timeout=5s CMD ["usher", "health"]
ENTRYPOINT ["usher"]
CMD ["server"]
