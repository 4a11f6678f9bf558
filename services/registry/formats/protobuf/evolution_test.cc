#include <google/protobuf/dynamic_message.h>

#include <algorithm>
#include <map>

#include "absl/numeric/int128.h"
#include "services/registry/formats/evolution_test.h"
#include "services/registry/formats/protobuf/linker.h"
#include "services/registry/formats/protobuf/record.h"
#include "services/registry/formats/protobuf/testing.h"

namespace registry::protobuf {
namespace {

using base::sim::Exemption;
using evolution::Dice;
using Declared = pb::FieldDescriptor;

// Protobuf's rules for updating a message allow these losses.
Exemption unknown_values("values of a field that the new schema removes", 1000);
Exemption narrowed_numbers("numbers outside the range of the new type", 250);
Exemption shortened_lists("lists that are read as a single value", 100);
Exemption binary_texts("records with bytes that become a string, but are not UTF-8", 100);

/// A change mostly stays within a family, where it may be compatible. Only A has the last one.
const std::vector<std::vector<std::string>> kTypeFamilies = {
    {"int32", "int64", "uint32", "uint64", "bool", "E"},
    {"sint32", "sint64", "fixed32", "sfixed32", "double"},
    {"string", "bytes"},
    {"B", "B", "map<string, int64>", "map<string, int32>"},
};

/// Where a field is declared: a label, or the name of a oneof.
const std::vector<std::string> kProto3Places = {"",  "optional", "repeated", "x",
                                                "x", "y",        "y",        "z"};
const std::vector<std::string> kProto2Places = {"required", "optional", "repeated", "extension",
                                                "x",        "x",        "y",        "y"};

/// The messages A and B.
class Sketch {
  public:
    explicit Sketch(Dice& dice) : dice_(dice), is_proto3_(dice.one_in(2)) {
        for (const char* name : {"A", "A", "A", "B", "B"}) add_field(name);
    }

    void change() {
        auto field = fields_.begin() + static_cast<ptrdiff_t>(dice_.below(fields_.size()));
        const size_t kind = dice_.below(11);
        if (kind == 0) fields_.erase(field);
        else if (kind == 1) add_field(field->message);
        else if (kind == 2) field->type = dice_.pick(kTypeFamilies[any_family(field->message)]);
        else if (kind < 6) field->type = dice_.pick(kTypeFamilies[field->family]);
        else if (kind < 9) field->place = any_place();
        else move_all(std::string(field->place), any_place());
    }

    std::string text() const {
        return (is_proto3_ ? proto3 : proto2)(message_text("A") + message_text("B") +
                                              "enum E { Z = 0; Y = 1; }");
    }

  private:
    struct Member {
        std::string message;
        int number = 0;
        size_t family = 0;
        std::string type;
        std::string place;
    };

    size_t any_family(const std::string& message) {
        return dice_.below(kTypeFamilies.size() - (message == "A" ? 0 : 1));
    }

    std::string any_place() { return dice_.pick(is_proto3_ ? kProto3Places : kProto2Places); }

    void move_all(const std::string& from, const std::string& to) {
        for (Member& field : fields_)
            if (field.place == from) field.place = to;
    }

    void add_field(const std::string& message) {
        const size_t family = any_family(message);
        fields_.push_back(
            {message, ++numbers_, family, dice_.pick(kTypeFamilies[family]), any_place()});
    }

    std::string message_text(const std::string& name) const {
        std::string body;
        std::map<std::string, std::string> oneofs;
        for (const Member& field : fields_) {
            if (field.message != name) continue;
            const std::string line = fmt::format("{0} f{1} = {1}; ", field.type, field.number);
            if (field.type.starts_with("map")) body += line;
            else if (field.place.size() == 1) oneofs[field.place] += line;
            else if (field.place != "extension") body += fmt::format("{} {}", field.place, line);
            else
                body += fmt::format("extensions {}; extend {} {{ optional {}}} ", field.number,
                                    name, line);
        }
        for (const auto& oneof : oneofs)
            body += fmt::format("oneof {} {{ {}}} ", oneof.first, oneof.second);
        return fmt::format("message {} {{ {}}} ", name, body);
    }

    Dice& dice_;
    bool is_proto3_;
    int numbers_ = 0;
    std::vector<Member> fields_;
};

base::Bytes random_message(Dice& dice, const pb::Descriptor& type) {
    std::vector<const Declared*> fields = extensions_of(type);
    for (int i = 0; i < type.field_count(); ++i) fields.push_back(type.field(i));
    std::set<const pb::OneofDescriptor*> chosen;
    base::Bytes out;
    for (const Declared* field : fields) {
        if (!field->is_required() && !type.options().map_entry() && dice.one_in(4)) continue;
        if (field->containing_oneof() && !chosen.insert(field->containing_oneof()).second) continue;
        const bool is_list = field->is_repeated() && !field->is_map();
        for (size_t left = is_list ? 1 + dice.below(2) : 1; left > 0; --left) {
            base::Bytes content = {std::byte{'a'}};
            if (field->message_type()) content = random_message(dice, *field->message_type());
            if (field->type() == Declared::TYPE_BYTES && dice.one_in(4))
                content = {std::byte{0xFF}};
            const uint64_t number =
                field->enum_type() ? 1 : dice.pick<uint64_t>({1, 1, 300, UINT64_MAX});
            put_value(out, *field, {.number = number, .bytes = content});
        }
    }
    return out;
}

/// One value of a field, as libprotobuf has read it.
struct Element {
    std::optional<absl::int128> integer;
    std::string text;
    const pb::Message* message = nullptr;
};

/// `index` is ignored unless the field is repeated.
Element element_of(const pb::Message& message, const Declared& field, int index) {
    const pb::Reflection& access = *message.GetReflection();
#define GET_ELEMENT(Type)                                                   \
    (field.is_repeated() ? access.GetRepeated##Type(message, &field, index) \
                         : access.Get##Type(message, &field))
    switch (field.cpp_type()) {
        case Declared::CPPTYPE_INT32:
            return {GET_ELEMENT(Int32)};
        case Declared::CPPTYPE_INT64:
            return {GET_ELEMENT(Int64)};
        case Declared::CPPTYPE_UINT32:
            return {GET_ELEMENT(UInt32)};
        case Declared::CPPTYPE_UINT64:
            return {GET_ELEMENT(UInt64)};
        case Declared::CPPTYPE_BOOL:
            return {int{GET_ELEMENT(Bool)}};
        case Declared::CPPTYPE_ENUM:
            return {GET_ELEMENT(EnumValue)};
        case Declared::CPPTYPE_STRING:
            return {.text = GET_ELEMENT(String)};
        case Declared::CPPTYPE_MESSAGE:
            return {.message = &GET_ELEMENT(Message)};
        default:
            return {.text = fmt::format("{}", GET_ELEMENT(Double))};
    }
#undef GET_ELEMENT
}

std::vector<Element> elements_of(const pb::Message& message, const Declared& field) {
    const pb::Reflection& access = *message.GetReflection();
    const int count = field.is_repeated() ? access.FieldSize(message, &field)
                                          : int{access.HasField(message, &field)};
    std::vector<Element> elements;
    for (int i = 0; i < count; ++i) elements.push_back(element_of(message, field, i));
    return elements;
}

bool is_out_of_range(const Element& element, const Declared& field) {
    if (!element.integer) return false;
    const absl::int128 value = *element.integer;
    if (field.cpp_type() == Declared::CPPTYPE_BOOL ||
        (field.enum_type() && !is_proto3(*field.file())))
        return value < 0 || value > 1;
    if (field.cpp_type() == Declared::CPPTYPE_INT32 || field.enum_type())
        return value < INT32_MIN || value > INT32_MAX;
    if (field.cpp_type() == Declared::CPPTYPE_UINT32) return value < 0 || value > UINT32_MAX;
    if (field.cpp_type() == Declared::CPPTYPE_INT64) return value > INT64_MAX;
    return field.cpp_type() == Declared::CPPTYPE_UINT64 && value < 0;
}

/// Returns the name of a field of `written` whose values `read` lacks, or "".
std::string lost_field(const pb::Message& written, const pb::Message& read,
                       std::vector<Exemption*>& exempt) {
    std::vector<const Declared*> fields;
    written.GetReflection()->ListFields(written, &fields);
    const pb::Descriptor& type = *read.GetDescriptor();
    for (const Declared* field : fields) {
        const Declared* other = find_field(type, field->number(), *type.file()->pool());
        const std::vector<Element> before = elements_of(written, *field);
        const auto is_narrowed = [&](const Element& one) { return is_out_of_range(one, *other); };
        Exemption* exemption = nullptr;
        if (other == nullptr) exemption = &unknown_values;
        else if (before.size() > 1 && !other->is_repeated()) exemption = &shortened_lists;
        else if (std::ranges::any_of(before, is_narrowed)) exemption = &narrowed_numbers;
        const auto is_same = [&](const Element& a, const Element& b) {
            if (a.message && b.message) return lost_field(*a.message, *b.message, exempt).empty();
            return a.integer == b.integer && a.text == b.text && a.message == b.message;
        };
        if (exemption != nullptr) exempt.push_back(exemption);
        else if (!std::ranges::equal(before, elements_of(read, *other), is_same))
            return std::string(field->name());
    }
    return "";
}

std::string reading_loss(Dice& dice, const pb::Descriptor& writer, const pb::Descriptor& reader,
                         const Schema& schema, std::vector<Exemption*>& exempt) {
#if GOOGLE_PROTOBUF_VERSION < 4022000
    const pb::LogSilencer silencer;
#endif
    pb::DynamicMessageFactory factory;
    const std::unique_ptr<pb::Message> written(factory.GetPrototype(&writer)->New());
    const std::unique_ptr<pb::Message> read(factory.GetPrototype(&reader)->New());
    CHECK(written->ParseFromString(std::string(base::as_text(random_message(dice, writer)))));
    const std::string record = written->SerializeAsString();
    const std::string payload = '\0' + record;
    std::string error = base::message(schema.to_json(base::as_bytes(payload)).status());
    if (error.ends_with("the string is not valid UTF-8")) {
        exempt.push_back(&binary_texts);
        return "";
    }
    if (!error.empty()) return error;
    if (!read->ParsePartialFromString(record)) return "libprotobuf can't parse it";
    return lost_field(*written, *read, exempt);
}

evolution::Trial generate_protobuf_trial(Dice& dice) {
    Sketch sketch(dice);
    evolution::Trial trial{.old_text = sketch.text()};
    for (size_t left = 1 + dice.below(2); left > 0; --left) sketch.change();
    trial.new_text = sketch.text();
    trial.read_record = [writer = link_schema({trial.old_text}, {}).value(),
                         reader = link_schema({trial.new_text}, {}).value()](
                            Dice& values, const Schema& schema, bool compatible) {
        std::vector<Exemption*> exempt;
        std::string loss = reading_loss(values, *writer.file->message_type(0),
                                        *reader.file->message_type(0), schema, exempt);
        if (compatible)
            for (Exemption* exemption : exempt) exemption->apply();
        return loss;
    };
    return trial;
}

TEST(ProtobufEvolution, ACompatibleSchemaReadsOldRecordsWithoutLoss) {
    constexpr uint64_t kSeeds = 1000;
    const evolution::Outcome outcome =
        evolution::check(kSeeds, parse_protobuf, generate_protobuf_trial);
    EXPECT_GT(outcome.compatible, kSeeds / 4);
    EXPECT_THAT(outcome.needed_rules,
                testing::IsSupersetOf({"FIELD_KIND_CHANGED", "FIELD_MOVED_TO_EXISTING_ONEOF",
                                       "FIELD_NUMERIC_LABEL_CHANGED", "FIELD_SCALAR_KIND_CHANGED",
                                       "MULTIPLE_FIELDS_MOVED_TO_ONEOF", "REQUIRED_FIELD_ADDED"}));
}

}  // namespace
}  // namespace registry::protobuf
