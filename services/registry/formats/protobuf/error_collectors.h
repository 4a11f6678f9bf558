#pragma once
#include <google/protobuf/io/tokenizer.h>

#include <string>
#include <string_view>

#include "services/registry/formats/protobuf/library.h"

// libprotobuf's error callbacks, with the same signatures before and since its version 22.
namespace registry::protobuf {

class SyntaxErrorCollector : public pb::io::ErrorCollector {
    /// Lines and columns count from 0.
    virtual void on_error(int line, int column, std::string_view message) = 0;

#if GOOGLE_PROTOBUF_VERSION >= 4022000
    void RecordError(int line, int column, std::string_view message) final{
#else
    void AddError(int line, int column, const std::string& message) final {
#endif
        on_error(line, column, message);
}
};  // namespace registry::protobuf

class LinkErrorCollector : public pb::DescriptorPool::ErrorCollector {
    virtual void on_error(std::string_view file, std::string_view element,
                          std::string_view message) = 0;

#if GOOGLE_PROTOBUF_VERSION >= 4022000
    void RecordError(std::string_view file, std::string_view element, const pb::Message*,
                     ErrorLocation, std::string_view message) final{
#else
    void AddError(const std::string& file, const std::string& element, const pb::Message*,
                  ErrorLocation, const std::string& message) final {
#endif
        on_error(file, element, message);
}
}
;

}  // namespace registry::protobuf
