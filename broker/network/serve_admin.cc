#include "broker/network/serve.h"

namespace broker {

#define INSTANTIATE(key, effect, name)                                    \
    template void MOLDAU_SERVE(key, name)(const kafka::Request&, CallPtr, \
                                          std::shared_ptr<Responder>);
MOLDAU_ADMIN_APIS(INSTANTIATE)
#undef INSTANTIATE

}  // namespace broker
