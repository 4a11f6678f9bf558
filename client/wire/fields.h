#pragma once
#include "common/base/pieces.h"
#include "common/base/protobuf.h"
#include "common/base/status.h"
#include "common/kafka/errors.h"

/// Helpers for the parsers of replies. Pure.
namespace client {

inline base::Status unreadable() { return base::data_loss("the broker's reply can't be read"); }

inline kafka::ErrorCode code_in(const base::FieldReader& fields) {
    return static_cast<kafka::ErrorCode>(fields.int32());
}

/// Calls `visit` for each field. Returns false if the message is malformed.
template <class Visit>
bool each_field(const base::Pieces& message, Visit visit) {
    base::FieldReader fields(message);
    while (fields.next()) visit(fields);
    return fields.ok();
}

/// Parses the error fields that several messages begin with.
inline void parse_error(const base::FieldReader& f, kafka::Error& error) {
    if (f.number() == 1) error.code = code_in(f);
    if (f.number() == 2) error.message = f.text();
}

}  // namespace client
