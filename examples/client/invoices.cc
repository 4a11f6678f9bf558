// Creates exactly one invoice per order, even across failures. Several instances share the work:
//
//     invoices localhost:19092 billing-1 &
//     invoices localhost:19092 billing-2
#include <moldau/client.h>

#include <iostream>
#include <string>

int main(int, char** argv) {
    const moldau::Cluster cluster(argv[1]);
    cluster.create_topic("invoices", {.partitions = 3});
    moldau::Producer producer(cluster, {.transactional_id = argv[2]});
    moldau::Consumer consumer(cluster, {.group = "billing"});
    consumer.subscribe({"orders"});
    while (true) {
        try {
            moldau::Transaction transaction(producer, consumer);
            for (const moldau::Record& order : consumer.poll())
                producer.send("invoices", {.value = "invoice for " + std::string(*order.value)});
            transaction.commit();
        } catch (const moldau::Error& error) {
            std::cerr << error.what() << '\n';
            if (error.code() == moldau::Error::producer_fenced)
                return 1;  // another producer has taken over its transactional id
        }
    }
}
