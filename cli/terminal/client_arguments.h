#pragma once
#include <string>
#include <string_view>

// The values of -b and -X, as users of Kafka's tools and of kcat write them.
namespace cli {

/// "PLAINTEXT://a:1, SSL://b:2" becomes "a:1,b:2". As in Kafka's clients, the name of a listener
/// does not select the protocol.
std::string without_listener_names(const std::string& addresses);

/// Whether the property configures TLS or SASL for every command, and holds no secret.
bool is_connection_property(std::string_view key);

/// Why `text` is not a valid argument of -X; empty if it is. Never quotes the value.
std::string property_error(const std::string& text, bool uses_librdkafka);

}  // namespace cli
