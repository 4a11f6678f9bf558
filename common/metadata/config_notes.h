#pragma once
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/metadata/delta.h"
#include "common/metadata/image.h"

namespace metadata {

/// Warnings about changed topic, cluster-wide and `self` configs that don't take effect: values and
/// names that only another version knows, and options that a running broker ignores. Topics with
/// the same problem share one warning. Empty for nearly every change.
std::vector<std::string> config_notes(const Image& before, const Image& after, const Delta&,
                                      base::BrokerId self);

}  // namespace metadata
