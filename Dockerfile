# docker build --build-arg BERTH_COMMIT=$(git rev-parse --short=8 HEAD) -t berth .
# The image of `make package`, which needs no container engine. Not tried with one yet.
FROM swift:6.3-bookworm AS build
ARG BERTH_COMMIT
WORKDIR /src
COPY . .
RUN apt-get update && apt-get install -y --no-install-recommends python3 && Scripts/release/package.sh --no-image --image-root /image /dist

FROM scratch
COPY --from=build /image/ /
ENV PATH=/usr/bin:/bin \
    SWIFT_BACKTRACE=enable=yes,interactive=no,color=no,symbolicate=fast,registers=none,swift-backtrace=/usr/libexec/berth/swift-backtrace
USER 65532:65532
ENTRYPOINT ["/usr/bin/berth"]
CMD ["controller", "--http-listen", ":8080"]
