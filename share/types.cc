#include "share/types.h"

namespace share {

std::string to_string(const Key& key) {
    return key.group + ":" + key.partition.topic.to_string() + ":" +
           std::to_string(key.partition.index);
}

}  // namespace share
