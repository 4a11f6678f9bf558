"""The calls and messages of proto/broker.proto.

broker.binpb is its descriptor set, from which the message classes are built at import time. Unlike generated code, this
works with any release of protobuf, and does not clash with a program's own stubs. To regenerate the file:

    protoc --descriptor_set_out=python/moldau/broker.binpb proto/broker.proto
"""

import pkgutil
from typing import Any, NamedTuple

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory


class Method(NamedTuple):
    path: str
    request: Any  # message classes
    reply: Any
    many_replies: bool

    def on(self, channel: Any) -> Any:
        """Returns a callable for this method on that channel. It takes a single request, even if the method accepts a
        stream."""
        connect = channel.unary_stream if self.many_replies else channel.unary_unary
        return connect(self.path, self.request.SerializeToString, self.reply.FromString)

    def streaming_on(self, channel: Any) -> Any:
        """Like on(), but the callable takes an iterator of requests."""
        return channel.stream_stream(self.path, self.request.SerializeToString, self.reply.FromString)


def _methods() -> dict[str, Method]:
    pool = descriptor_pool.DescriptorPool()
    file, = descriptor_pb2.FileDescriptorSet.FromString(pkgutil.get_data(__name__, "broker.binpb")).file
    pool.AddSerializedFile(file.SerializeToString())
    # The fallback is for protobuf before 4.22.
    class_of = getattr(message_factory, "GetMessageClass", None) or message_factory.MessageFactory(pool).GetPrototype

    def message(name: str) -> Any:
        return class_of(pool.FindMessageTypeByName(name.lstrip(".")))

    service, = file.service
    return {method.name: Method(f"/{file.package}.{service.name}/{method.name}", message(method.input_type),
                                message(method.output_type), method.server_streaming) for method in service.method}


METHODS = _methods()
