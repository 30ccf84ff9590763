# A hub, installed from the Debian package. `make ports ARGS=container` builds and runs it.
#
#   make package
#   docker build -f packaging/Dockerfile -t syncline build/packages
# The release on which the package was built.
ARG DEBIAN=12
FROM debian:${DEBIAN}-slim

COPY syncline_*.deb /tmp/
RUN apt-get update \
 && apt-get install -y --no-install-recommends ca-certificates /tmp/syncline_*.deb \
 && rm -rf /tmp/syncline_*.deb /var/lib/apt/lists/* \
 && useradd --uid 4455 --user-group --no-create-home --shell /usr/sbin/nologin syncline \
 && chgrp syncline /etc/syncline/hub.json \
 && install -d -m 700 -o syncline -g syncline /var/lib/syncline

USER 4455:4455
ENV SYNCLINE_HUB_DATA=/var/lib/syncline
VOLUME /var/lib/syncline
EXPOSE 4455

# The hub listens on a public address only with authentication, so mount a hub.json that has "auth".
ENTRYPOINT ["syncline"]
CMD ["hub", "--listen", "0.0.0.0:4455", "--config", "/etc/syncline/hub.json"]
