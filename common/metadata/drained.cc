#include "common/metadata/drained.h"

#include "common/config/broker_options.h"
#include "common/config/view.h"

namespace metadata {

bool drained(const Image& image, base::BrokerId id) {
    // Elections ask for each replica of each partition: hardly any broker has options of its own.
    return image.broker_configs(id).contains(config::kDrained) &&
           config::ConfigView(image, id, config::Configs{}).broker_bool(config::kDrained);
}

}  // namespace metadata
