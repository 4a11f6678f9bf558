#pragma once
#include <string>
#include <string_view>

#include "services/registry/formats/protobuf/library.h"
#include "services/registry/formats/schema.h"

/// Confluent's registry accepts packages such as `shop-db.2024.orders`, which Debezium derives from
/// topic names. libprotobuf does not, so it gets such names escaped, and all that leaves this
/// library is unescaped.
namespace registry::protobuf {

/// Escapes the package of a .proto text, and the packages in its qualified names.
std::string escape_packages(std::string_view text);
/// For a full name with its real package.
std::string escape_full_name(std::string_view name);

std::string unescape_packages(std::string_view text);
/// The full name of a message or field, as the user wrote it.
template <class Declaration>
std::string real_name(const Declaration& declaration) {
    return unescape_packages(declaration.full_name());
}
/// In the names of a descriptor and of its declarations.
void unescape_packages(pb::Message& descriptor);

/// The parts of the package of `file` that are escaped, with their real names.
Names invalid_package_parts(const pb::FileDescriptor& file);

}  // namespace registry::protobuf
