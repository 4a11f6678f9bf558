#pragma once
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/check.h"
#include "services/registry/core/records.h"
#include "services/registry/core/state.h"

namespace registry {

/// For tests.
inline void replay(State& state, const Record& record) {
    CHECK(state.apply(record.key, record.value).ok()) << record.key;
}

inline Record avro_record(std::string subject, int32_t number, int32_t id, std::string text,
                          std::vector<Reference> references = {}) {
    return encode(Version{std::move(subject), number, id, false,
                          std::make_shared<const StoredSchema>(StoredSchema{
                              .text = std::move(text), .references = std::move(references)})});
}

}  // namespace registry
