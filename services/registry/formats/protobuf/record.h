#pragma once
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/protobuf.h"
#include "common/base/status.h"
#include "services/registry/formats/protobuf/library.h"

/// Records are read in place. libprotobuf's DynamicMessage would allocate room for all declared
/// fields of each message, which lets a small record of a wide schema exhaust the memory.
namespace registry::protobuf {

/// Takes the message indexes from the front of `payload`, and returns the type that they select.
base::Result<const pb::Descriptor*> take_message_indexes(const pb::FileDescriptor& file,
                                                         base::View& payload);
void put_message_indexes(base::Bytes& out, const pb::Descriptor& type);

/// One value in the encoding.
struct WireValue {
    /// A varint, or the bits of a fixed-size number.
    uint64_t number = 0;
    /// The content of a string, a message, a group, or packed numbers.
    base::View bytes;
    bool packed = false;
};

/// Appends one occurrence of `field`, not packed.
void put_value(base::Bytes& out, const pb::FieldDescriptor& field, const WireValue& value);
/// The value of an integer or enum field, in decimal.
std::string integer_text(const pb::FieldDescriptor& field, uint64_t number);

/// A field of `type`, one of its extensions in `pool`, or null.
const pb::FieldDescriptor* find_field(const pb::Descriptor& type, int number,
                                      const pb::DescriptorPool& pool);
/// Those in the pool of `type`.
std::vector<const pb::FieldDescriptor*> extensions_of(const pb::Descriptor& type);
/// The type that the URL of an `Any` names, or null.
const pb::Descriptor* find_type_by_url(const pb::DescriptorPool& pool, std::string_view url);

/// Iterates over the occurrences of known fields and extensions in a message.
class KnownFields {
  public:
    /// The encoding of the other fields is appended to `unknown`, if that is given.
    KnownFields(const pb::Descriptor& type, base::View message, const pb::DescriptorPool& pool,
                std::string* unknown = nullptr)
        : type_(type), pool_(pool), message_(message), reader_(message), unknown_(unknown) {}

    /// False at the end, and at the first error.
    bool next();
    const base::Status& status() const { return status_; }

    const pb::FieldDescriptor& field() const { return *field_; }
    const WireValue& value() const { return value_; }

  private:
    bool read_value(base::View encoded);

    const pb::Descriptor& type_;
    const pb::DescriptorPool& pool_;
    base::View message_;
    base::FieldReader reader_;
    std::string* unknown_;
    const pb::FieldDescriptor* field_ = nullptr;
    WireValue value_;
    base::Status status_;
};

/// The occurrences of each known field in one message.
class FieldValues {
  public:
    struct Occurrences {
        const pb::FieldDescriptor* field = nullptr;
        std::vector<WireValue> values;
    };

    /// `pool` has the extensions.
    explicit FieldValues(const pb::DescriptorPool& pool) : pool_(pool) {}

    /// A message that occurs several times is the concatenation of its `parts`.
    base::Status read(const pb::Descriptor& type, std::span<const WireValue> parts);

    std::span<const WireValue> all(int number) const;
    WireValue last(int number) const {
        return all(number).empty() ? WireValue{} : all(number).back();
    }
    const std::map<int, Occurrences>& by_number() const { return fields_; }
    /// The encoding of the fields that the type lacks.
    const std::string& unknown() const { return unknown_; }

  private:
    const pb::DescriptorPool& pool_;
    std::map<int, Occurrences> fields_;
    std::string unknown_;
};

/// Takes the next of `field`'s packed numbers. False if it is cut short.
bool take_packed(const pb::FieldDescriptor& field, base::View& packed, uint64_t& number);

/// Checks that libprotobuf would parse a message, and that each known field has its declared wire
/// type. Unknown fields are allowed.
class RecordValidator {
  public:
    /// For the types of `file` and of its imports.
    explicit RecordValidator(const pb::FileDescriptor& file);

    base::Status validate(const pb::Descriptor& type, base::View message, size_t depth = 1) const;

  private:
    void add_required_fields(const pb::Descriptor& type);
    base::Status validate_value(const pb::FieldDescriptor& field, const WireValue& value,
                                size_t depth) const;

    /// Only of the types that have any.
    std::map<const pb::Descriptor*, std::vector<const pb::FieldDescriptor*>> required_;
};

base::Status record_depth_error();

}  // namespace registry::protobuf
