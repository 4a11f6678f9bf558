#include "services/registry/formats/protobuf/bounds.h"

#include <fmt/core.h>

#include <algorithm>
#include <set>
#include <vector>

#include "services/registry/formats/protobuf/tokens.h"

namespace registry::protobuf {
namespace {

base::Status nesting_error(size_t limit) {
    return base::exhausted(
        fmt::format("the schema exceeds the limit of {} levels of nesting", limit));
}

class TokenCheck {
  public:
    TokenCheck(std::string_view text, const Limits& limits) : tokens_(text), limits_(limits) {}

    base::Status run() {
        for (size_t count = 1; !tokens_.is(Tokens::Type::TYPE_END); tokens_.next(), ++count) {
            if (count > limits_.max_nodes)
                return base::exhausted(
                    fmt::format("the schema exceeds the limit of {} tokens", limits_.max_nodes));
            RETURN_IF_ERROR(check_statement());
            RETURN_IF_ERROR(check_nesting());
        }
        return base::ok();
    }

  private:
    base::Status check_statement() {
        const std::string& token = tokens_.text();
        if (token == ";" || token == "{" || token == "}") keyword_.clear();
        else if (keyword_.empty()) keyword_ = token;
        if (keyword_ == "edition" && blocks_.size() == 1)
            return error(std::string(kEditionsRefusal));
        // The parser takes cubic time to name the synthetic oneofs of fields with one name.
        if (keyword_ == "optional" && token == "=") {
            keyword_ = token;
            if (!blocks_.back().insert(tokens_.previous()).second)
                return error("the field " + excerpt(tokens_.previous()) + " is already defined");
        }
        // The parser copies the options to each range.
        if (keyword_ == "extensions" && (token == "," || token == "[")) keyword_ += token;
        if (keyword_ == "extensions," && token == "[")
            return error("extension ranges with options need one statement each");
        return base::ok();
    }

    base::Status check_nesting() {
        if (tokens_.text() == "{") {
            const size_t limit = std::min(limits_.max_depth, kMaxNesting);
            if (blocks_.size() > limit) return nesting_error(limit);
            blocks_.emplace_back();
        } else if (tokens_.text() == "}") {
            // The parser accepts any token as a default value, and would stay in the block.
            if (tokens_.previous() == "=") return error("expected a value");
            if (blocks_.size() > 1) blocks_.pop_back();
        }
        return base::ok();
    }

    base::Status error(const std::string& cause) const {
        return base::invalid(fmt::format("line {}: {}", tokens_.line(), cause));
    }

    Tokens tokens_;
    const Limits& limits_;
    /// The first token of the statement, until check_statement() reacts to a later one.
    std::string keyword_;
    /// The names of the optional fields of the file and of each open block.
    std::vector<std::set<std::string>> blocks_{1};
};

class DeclarationCheck {
  public:
    explicit DeclarationCheck(Budget& budget) : budget_(budget) {}

    base::Status check(const pb::FileDescriptorProto& file) {
        RETURN_IF_ERROR(check_name(file.package(), ""));
        const std::string& scope = file.package();
        RETURN_IF_ERROR(check_names(file.service(), scope));
        for (const auto& service : file.service())
            RETURN_IF_ERROR(check_names(service.method(), scope + "." + service.name()));
        return check_scope(file, file.message_type(), scope, 0);
    }

  private:
    template <class Parent>
    base::Status check_scope(const Parent& parent, const Repeated<pb::DescriptorProto>& messages,
                             const std::string& scope, size_t depth) {
        if (depth > kMaxNesting) return nesting_error(kMaxNesting);
        RETURN_IF_ERROR(check_names(parent.extension(), scope));
        RETURN_IF_ERROR(check_names(parent.enum_type(), scope));
        for (const auto& type : parent.enum_type()) {
            RETURN_IF_ERROR(check_names(type.value(), scope));
            RETURN_IF_ERROR(check_ranges(type.reserved_range_size(), type.value_size()));
        }
        RETURN_IF_ERROR(check_names(messages, scope));
        for (const auto& message : messages) {
            const std::string name = scope + "." + message.name();
            RETURN_IF_ERROR(check_names(message.field(), name));
            RETURN_IF_ERROR(check_names(message.oneof_decl(), name));
            RETURN_IF_ERROR(
                check_ranges(message.reserved_range_size() + message.extension_range_size(),
                             message.field_size() + message.extension_size()));
            RETURN_IF_ERROR(check_scope(message, message.nested_type(), name, depth + 1));
        }
        return base::ok();
    }

    /// A type's name is looked up in each enclosing scope.
    template <class T>
    base::Status check_names(const Repeated<T>& declarations, const std::string& scope) {
        for (const T& declaration : declarations)
            RETURN_IF_ERROR(check_name(declaration.name(), scope));
        return spend(declarations.size() * (1 + std::count(scope.begin(), scope.end(), '.')));
    }

    static base::Status check_name(const std::string& name, const std::string& scope) {
        if (scope.size() + name.size() < kMaxNameBytes) return base::ok();
        return base::exhausted(fmt::format("the full name of {} exceeds the limit of {} bytes",
                                           excerpt(name), kMaxNameBytes));
    }

    /// Each range is compared with all other ranges and numbers.
    base::Status check_ranges(uint64_t ranges, uint64_t numbers) {
        return spend(ranges * (ranges + numbers));
    }

    base::Status spend(uint64_t steps) {
        if (budget_.spend(steps)) return base::ok();
        return base::exhausted(
            "the schema has too many declarations or reserved numbers; join adjacent numbers "
            "into ranges, or split the schema");
    }

    Budget& budget_;
};

}  // namespace

base::Status check_tokens(std::string_view text, const Limits& limits) {
    return TokenCheck(text, limits).run();
}

base::Status check_declarations(const pb::FileDescriptorProto& file, Budget& budget) {
    return DeclarationCheck(budget).check(file);
}

}  // namespace registry::protobuf
