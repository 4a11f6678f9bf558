#include "services/registry/formats/protobuf/builtins.h"

#include <fmt/core.h>

#include <algorithm>

#include "common/base/check.h"
#include "services/registry/formats/protobuf/parser.h"

namespace registry::protobuf {
namespace {

/// Compiled into libprotobuf. Each comes after its imports.
constexpr std::string_view kLibraryFiles[] = {
    "any",    "descriptor", "duration", "empty", "field_mask", "source_context",
    "struct", "timestamp",  "type",     "api",   "wrappers"};

struct BuiltinFile {
    /// Its folder is its package.
    std::string_view path;
    std::string_view declarations;
};

/// As in googleapis and in Confluent's clients (both under the Apache License 2.0), without
/// comments and options. Stored schemas depend on them, so declarations can only be added.
constexpr BuiltinFile kBuiltinFiles[] = {
    {"google/type/calendar_period.proto", R"(
        enum CalendarPeriod { CALENDAR_PERIOD_UNSPECIFIED = 0; DAY = 1; WEEK = 2; FORTNIGHT = 3;
        MONTH = 4; QUARTER = 5; HALF = 6; YEAR = 7; })"},
    {"google/type/color.proto", R"(
        import "google/protobuf/wrappers.proto"; message Color { float red = 1; float green = 2;
        float blue = 3; google.protobuf.FloatValue alpha = 4; })"},
    {"google/type/date.proto", R"(
        message Date { int32 year = 1; int32 month = 2; int32 day = 3; })"},
    {"google/type/datetime.proto", R"(
        import "google/protobuf/duration.proto"; message DateTime { int32 year = 1;
        int32 month = 2; int32 day = 3; int32 hours = 4; int32 minutes = 5; int32 seconds = 6;
        int32 nanos = 7; oneof time_offset { google.protobuf.Duration utc_offset = 8;
        TimeZone time_zone = 9; } } message TimeZone { string id = 1; string version = 2; })"},
    {"google/type/dayofweek.proto", R"(
        enum DayOfWeek { DAY_OF_WEEK_UNSPECIFIED = 0; MONDAY = 1; TUESDAY = 2; WEDNESDAY = 3;
        THURSDAY = 4; FRIDAY = 5; SATURDAY = 6; SUNDAY = 7; })"},
    {"google/type/decimal.proto", R"(
        message Decimal { string value = 1; })"},
    {"google/type/expr.proto", R"(
        message Expr { string expression = 1; string title = 2; string description = 3;
        string location = 4; })"},
    {"google/type/fraction.proto", R"(
        message Fraction { int64 numerator = 1; int64 denominator = 2; })"},
    {"google/type/interval.proto", R"(
        import "google/protobuf/timestamp.proto"; message Interval {
        google.protobuf.Timestamp start_time = 1; google.protobuf.Timestamp end_time = 2; })"},
    {"google/type/latlng.proto", R"(
        message LatLng { double latitude = 1; double longitude = 2; })"},
    {"google/type/localized_text.proto", R"(
        message LocalizedText { string text = 1; string language_code = 2; })"},
    {"google/type/money.proto", R"(
        message Money { string currency_code = 1; int64 units = 2; int32 nanos = 3; })"},
    {"google/type/month.proto", R"(
        enum Month { MONTH_UNSPECIFIED = 0; JANUARY = 1; FEBRUARY = 2; MARCH = 3; APRIL = 4;
        MAY = 5; JUNE = 6; JULY = 7; AUGUST = 8; SEPTEMBER = 9; OCTOBER = 10; NOVEMBER = 11;
        DECEMBER = 12; })"},
    {"google/type/phone_number.proto", R"(
        message PhoneNumber { message ShortCode { string region_code = 1; string number = 2; }
        oneof kind { string e164_number = 1; ShortCode short_code = 2; } string extension = 3; })"},
    {"google/type/postal_address.proto", R"(
        message PostalAddress { int32 revision = 1; string region_code = 2;
        string language_code = 3; string postal_code = 4; string sorting_code = 5;
        string administrative_area = 6; string locality = 7; string sublocality = 8;
        repeated string address_lines = 9; repeated string recipients = 10;
        string organization = 11; })"},
    {"google/type/quaternion.proto", R"(
        message Quaternion { double x = 1; double y = 2; double z = 3; double w = 4; })"},
    {"google/type/timeofday.proto", R"(
        message TimeOfDay { int32 hours = 1; int32 minutes = 2; int32 seconds = 3;
        int32 nanos = 4; })"},
    {"confluent/meta.proto", R"(
        import "google/protobuf/descriptor.proto"; message Meta { string doc = 1;
        map<string, string> params = 2; repeated string tags = 3; repeated Rule rules = 4; }
        message Rule { string name = 1; string doc = 2; string expr = 3; string sql = 4; }
        extend google.protobuf.FileOptions { Meta file_meta = 1088; }
        extend google.protobuf.MessageOptions { Meta message_meta = 1088; }
        extend google.protobuf.FieldOptions { Meta field_meta = 1088; }
        extend google.protobuf.EnumOptions { Meta enum_meta = 1088; }
        extend google.protobuf.EnumValueOptions { Meta enum_value_meta = 1088; })"},
    {"confluent/type/decimal.proto", R"(
        message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; })"},
    {"confluent/type/variant.proto", R"(
        message Variant { bytes metadata = 1; bytes value = 2; })"},
    {"confluent/types/decimal.proto", R"(
        import public "confluent/type/decimal.proto";)"},
};

/// The options that later versions of descriptor.proto have added, apart from those of editions.
constexpr std::string_view kLaterOptions = R"(
    syntax = "proto2";
    message FieldOptions { optional bool debug_redact = 16; optional OptionRetention retention = 17;
    repeated OptionTargetType targets = 19;
    enum OptionRetention { RETENTION_UNKNOWN = 0; RETENTION_RUNTIME = 1; RETENTION_SOURCE = 2; }
    enum OptionTargetType { TARGET_TYPE_UNKNOWN = 0; TARGET_TYPE_FILE = 1;
    TARGET_TYPE_EXTENSION_RANGE = 2; TARGET_TYPE_MESSAGE = 3; TARGET_TYPE_FIELD = 4;
    TARGET_TYPE_ONEOF = 5; TARGET_TYPE_ENUM = 6; TARGET_TYPE_ENUM_ENTRY = 7;
    TARGET_TYPE_SERVICE = 8; TARGET_TYPE_METHOD = 9; } }
    message EnumValueOptions { optional bool debug_redact = 3; })";

void add_later_options(pb::FileDescriptorProto& file) {
    Budget budget;
    const auto later = parse_file(kLaterOptions, {}, budget);
    CHECK(later.ok());
    for (pb::DescriptorProto& type : *file.mutable_message_type())
        for (const pb::DescriptorProto& addition : later->message_type())
            if (addition.name() == type.name()) type.MergeFrom(addition);
}

void add_library_file(pb::DescriptorPool& pool, std::string_view name) {
    const pb::FileDescriptor* compiled = pb::DescriptorPool::generated_pool()->FindFileByName(
        fmt::format("google/protobuf/{}.proto", name));
    CHECK(compiled != nullptr);
    pb::FileDescriptorProto file;
    compiled->CopyTo(&file);
    if (name == "descriptor" && GOOGLE_PROTOBUF_VERSION < 4022000) add_later_options(file);
    CHECK(pool.BuildFile(file) != nullptr);
}

void add_builtin_file(pb::DescriptorPool& pool, const BuiltinFile& builtin) {
    std::string package(builtin.path.substr(0, builtin.path.rfind('/')));
    std::replace(package.begin(), package.end(), '/', '.');
    Budget budget;
    auto file = parse_file(
        fmt::format("syntax = \"proto3\"; package {}; {}", package, builtin.declarations), {},
        budget);
    CHECK(file.ok());
    file->set_name(std::string(builtin.path));
    CHECK(pool.BuildFile(*file) != nullptr);
}

}  // namespace

const pb::DescriptorPool& builtin_pool() {
    // Never destroyed, as other threads may still use schemas when the process exits.
    static const pb::DescriptorPool* const builtins = [] {
        auto* pool = new pb::DescriptorPool;
        for (const std::string_view name : kLibraryFiles) add_library_file(*pool, name);
        for (const BuiltinFile& builtin : kBuiltinFiles) add_builtin_file(*pool, builtin);
        return pool;
    }();
    return *builtins;
}

}  // namespace registry::protobuf
