#pragma once
#include <string>
#include <vector>

#include "common/base/expected.h"
#include "services/registry/core/model.h"

namespace registry {

/// Confluent's codes. The HTTP status is the first three digits.
enum class ErrorCode {
    bad_request = 400,
    not_found = 404,
    method_not_allowed = 405,
    forbidden = 40301,
    subject_not_found = 40401,
    version_not_found = 40402,
    schema_not_found = 40403,
    subject_soft_deleted = 40404,
    subject_not_soft_deleted = 40405,
    version_soft_deleted = 40406,
    version_not_soft_deleted = 40407,
    no_subject_config = 40408,
    no_subject_mode = 40409,
    incompatible = 40901,
    invalid_schema = 42201,
    invalid_version = 42202,
    invalid_config = 42203,
    invalid_mode = 42204,
    not_permitted = 42205,
    referenced = 42206,
    id_mismatch = 42207,
    invalid_subject = 42208,
    too_large = 42209,
};

struct Error {
    ErrorCode code;
    std::string message;  // for the user
};

template <class T>
using Checked = base::Expected<T, Error>;

/// A decision changes nothing. Its result holds once its records are appended, as one batch,
/// directly after the records of the state that it was made on.
template <class T>
struct Decision {
    T result;
    std::vector<Record> records = {};
};

}  // namespace registry
