# A container image that runs etcdsim:
#
#   docker build --tag etcdsim .
#   docker run --rm --user "$(id -u)" --volume "$PWD:/work" etcdsim sweep scenario.yaml --out results

FROM node:26-slim AS build
WORKDIR /build
COPY package.json package-lock.json ./
# Without the scripts, which would build what is not there yet.
RUN npm ci --ignore-scripts
COPY . .
# npm builds the package before it packs it. The image gets what is in it, with the same versions of its dependencies as here.
RUN npm pack \
  && tar -xzf etcdsim-*.tgz \
  && cp package-lock.json package/ \
  && npm ci --prefix package --omit=dev --ignore-scripts \
  && chmod +x package/dist/main.js

FROM node:26-slim
# The first process of a container has to pass signals on.
RUN apt-get update \
  && apt-get install --yes --no-install-recommends tini \
  && rm -rf /var/lib/apt/lists/*
COPY --from=build /build/package /opt/etcdsim
RUN ln -s /opt/etcdsim/dist/main.js /usr/local/bin/etcdsim
# A container forgets its files. To keep the runs that it has computed, name a folder in a volume.
ENV ETCDSIM_CACHE=off
WORKDIR /work
USER 1000
ENTRYPOINT ["tini", "--", "etcdsim"]
