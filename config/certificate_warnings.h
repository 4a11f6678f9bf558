#pragma once

namespace config {

/// No option: DescribeConfigs of a broker has this entry only if it is asked for by name, with a
/// line for each warning about that broker's certificates. Kafka has no request for them.
inline constexpr char kCertificateWarnings[] = "moldau.certificate.warnings";

}  // namespace config
