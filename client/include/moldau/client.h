/// Moldau's C++ client: produces and consumes records over gRPC.
///
///     const moldau::Cluster cluster("localhost:19092");
///     moldau::Producer producer(cluster);
///     producer.send("greetings", {.value = "hello"});
///     producer.flush();
///
///     moldau::Consumer consumer(cluster);
///     consumer.assign("greetings");
///     for (const auto& record : consumer.poll()) use(*record.value);
///
/// A call that fails throws moldau::Error, whose message gives the cause and a remedy.
#pragma once
#include "moldau/cluster.h"
#include "moldau/consumer.h"
#include "moldau/error.h"
#include "moldau/producer.h"
#include "moldau/record.h"
#include "moldau/share_consumer.h"
#include "moldau/transaction.h"
