// Prints messages as JSON, to compare them with what other clients decode.
#pragma once
#include <string>
#include <string_view>

#include "common/kafka/codec.h"

namespace kafka {
namespace wire {

class Printer {
  public:
    Printer(Version version, bool flexible) : version_(version), flexible_(flexible) {}

    template <class T>
    [[gnu::noinline]] void object(const T& m) {
        out_ += '{';
        T::fields(m, *this);
        out_ += '}';
    }

    template <class T>
    void operator()(std::string_view name, const T& value, When when = {}) {
        if (!when.present.has(version_)) return;
        key(name, shows_size(value));
        print(value);
    }

    template <class T>
    void tag(uint32_t, std::string_view name, const T& value, When when,
             const std::type_identity_t<T>& unset = T{}) {
        if (flexible_ && value != unset) (*this)(name, value, when);
    }

    std::string take() { return std::move(out_); }

  private:
    template <class T>
    static bool shows_size(const T& v) {
        if constexpr (std::is_same_v<T, std::optional<Records>>) return v.has_value();
        else return std::is_same_v<T, Records>;
    }

    template <class T>
    void print(const T& v) {
        if constexpr (std::is_same_v<T, bool>) out_ += v ? "true" : "false";
        else if constexpr (std::is_same_v<T, double>) number(v);
        else if constexpr (is_number<T>) number(static_cast<int64_t>(v));
        else if constexpr (is_optional<T>) v ? print(*v) : null();
        else if constexpr (std::is_same_v<T, std::string>) text(v);
        else if constexpr (std::is_same_v<T, base::Uuid>) text(v.to_string());
        else if constexpr (std::is_same_v<T, base::Bytes>) base64(v);
        else if constexpr (std::is_same_v<T, Records>) number(int64_t{v.size()});
        else if constexpr (is_array<T>) array(v);
        else object(v);
    }

    template <class T>
    [[gnu::noinline]] void array(const std::vector<T>& v) {
        out_ += '[';
        for (const T& element : v) {
            comma();
            print(element);
        }
        out_ += ']';
    }

    void key(std::string_view name, bool of_size);
    void comma();
    void number(int64_t);
    void number(double);
    void text(std::string_view);
    void base64(base::View);
    void null();

    Version version_;
    bool flexible_;
    std::string out_;
};

}  // namespace wire

/// One line of JSON with the fields of that version. Records show their size
/// only, as "<name>_size_in_bytes"; byte fields are base64, uuids Kafka's text.
template <class T>
std::string json(const T& message, Version version) {
    constexpr Format format = format_of<T>();
    CHECK(format.versions.has(version)) << "version " << version;
    wire::Printer printer(version, version >= format.flexible);
    printer.object(message);
    return printer.take();
}

}  // namespace kafka
