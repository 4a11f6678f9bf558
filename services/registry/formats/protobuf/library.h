#pragma once
#include <google/protobuf/descriptor.h>
#include <google/protobuf/descriptor.pb.h>

#include <string>
#include <string_view>

#include "common/base/utf8.h"

namespace registry::protobuf {

namespace pb = google::protobuf;

template <class T>
using Repeated = pb::RepeatedPtrField<T>;

inline bool is_proto3(const pb::FileDescriptor& file) {
#if GOOGLE_PROTOBUF_VERSION >= 4023000
    pb::FileDescriptorProto heading;
    file.CopyHeadingTo(&heading);
    return heading.syntax() == "proto3";
#else
    return file.syntax() == pb::FileDescriptor::SYNTAX_PROTO3;
#endif
}

/// The start of a text from the user or from libprotobuf, for an error message.
inline std::string excerpt(std::string_view text) {
    constexpr size_t kMaxBytes = 300;
    if (text.size() > kMaxBytes) return base::to_utf8(text.substr(0, kMaxBytes)) + "...";
    if (text.ends_with('.')) text.remove_suffix(1);
    return base::to_utf8(text);
}

}  // namespace registry::protobuf
