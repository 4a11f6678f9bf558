#pragma once
#include <string>
#include <vector>

#include "common/base/bytes.h"

namespace io::object {

/// A response of S3 or STS.
class Xml {
  public:
    /// A body that is not XML has no elements.
    explicit Xml(base::View body);

    /// The texts of the elements at a path like "Error/Code".
    std::vector<std::string> all(std::string_view path) const;
    /// Empty if there is no such element.
    std::string first(std::string_view path) const;

  private:
    std::vector<std::pair<std::string, std::string>> texts_;  // by path, in the document's order
};

}  // namespace io::object
