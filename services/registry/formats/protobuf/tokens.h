#pragma once
#include <google/protobuf/io/tokenizer.h>
#include <google/protobuf/io/zero_copy_stream_impl_lite.h>

#include <string>
#include <string_view>

#include "services/registry/formats/protobuf/error_collectors.h"

namespace registry::protobuf {

/// The tokens of a text, starting at the first. Lexical errors are left to libprotobuf's parser.
class Tokens : private SyntaxErrorCollector {
  public:
    using Type = pb::io::Tokenizer;

    explicit Tokens(std::string_view text)
        : input_(text.data(), static_cast<int>(text.size())), tokenizer_(&input_, this) {
        next();
    }

    void next() { tokenizer_.Next(); }
    bool is(Type::TokenType type) const { return tokenizer_.current().type == type; }
    const std::string& text() const { return tokenizer_.current().text; }
    const std::string& previous() const { return tokenizer_.previous().text; }
    int line() const { return tokenizer_.current().line + 1; }

    bool accept(std::string_view token) {
        if (text() != token) return false;
        next();
        return true;
    }

  private:
    void on_error(int, int, std::string_view) override {}

    pb::io::ArrayInputStream input_;
    mutable pb::io::Tokenizer tokenizer_;  // its accessors are not const
};

}  // namespace registry::protobuf
