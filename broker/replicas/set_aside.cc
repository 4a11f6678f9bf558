#include "broker/replicas/set_aside.h"

namespace broker {

replication::set_aside::Options set_aside_options(const metadata::ImagePtr& image,
                                                  base::BrokerId self,
                                                  const config::Configs& static_configs) {
    const config::ConfigView configs(*image, self, static_configs);
    return {.max_bytes = static_cast<uint64_t>(configs.broker_int("log.set.aside.bytes")),
            .retention_ms = configs.broker_int("log.set.aside.ms"),
            .topic_exists = [image](const base::TopicId& id) {
                return image->topic(id) != nullptr || image->deleted_topic(id) != nullptr;
            }};
}

}  // namespace broker
