#include "common/config/listeners.h"

#include <algorithm>
#include <charconv>
#include <map>

#include "absl/strings/ascii.h"
#include "common/base/contains.h"
#include "common/base/options.h"
#include "common/config/value_mistakes.h"

namespace config {

namespace {

constexpr const char* kListeners = "listeners";
constexpr const char* kAdvertised = "advertised.listeners";
constexpr const char* kSingle = "single.endpoint";

base::Status refused(const char* option, const std::string& why) {
    return base::invalid(std::string(option) + ": " + why);
}

bool any_address(std::string_view host) {
    return host.empty() || host == "0.0.0.0" || host == "::";
}

/// What Kafka takes in the host of a listener; '%' begins the zone of an IPv6 address.
bool of_hosts(char c) {
    return absl::ascii_isalnum(c) || std::string_view("-_.%:").find(c) != std::string_view::npos;
}

base::Result<std::vector<ListenerUri>> parse_all(const char* option, const std::string& text) {
    std::vector<ListenerUri> out;
    for (const auto& one : base::split_list(text)) {
        auto uri = parse_listener(one);
        if (!uri.ok()) return refused(option, base::message(uri.status()));
        if (std::ranges::any_of(out, [&](const auto& o) { return o.name == uri->name; }))
            return refused(option, "two listeners are named " + uri->name);
        out.push_back(*std::move(uri));
    }
    return out;
}

using Protocols = std::map<std::string, Protocol>;  // by the names of listeners

base::Result<Protocols> parse_protocols(const std::string& text) {
    Protocols out;
    for (const auto& one : base::split_list(text)) {
        auto colon = one.find(':');
        if (colon == std::string::npos || colon == 0 || colon + 1 == one.size())
            return refused(kProtocols, one + " is not NAME:PROTOCOL");
        const auto spoken = protocol(absl::AsciiStrToUpper(one.substr(colon + 1)));
        if (!spoken)
            return refused(kProtocols, one +
                                           ": the protocols are PLAINTEXT, SSL, SASL_PLAINTEXT "
                                           "and SASL_SSL");
        if (!out.emplace(absl::AsciiStrToUpper(one.substr(0, colon)), *spoken).second)
            return refused(kProtocols, "listener " + one.substr(0, colon) + " stands twice");
    }
    return out;
}

base::Status check_clash(const std::vector<ListenerUri>& all) {
    for (size_t i = 0; i < all.size(); ++i) {
        for (size_t j = 0; j < i; ++j) {
            bool same_host =
                all[i].host == all[j].host || any_address(all[i].host) || any_address(all[j].host);
            if (same_host && all[i].port == all[j].port && all[i].port != 0)
                return refused(kListeners, all[j].name + " and " + all[i].name + " clash on port " +
                                               std::to_string(all[i].port));
        }
    }
    return base::ok();
}

ListenerConfig opened(const ListenerUri& uri, Protocol protocol = Protocol::plaintext) {
    return {uri.name, uri.host, uri.port, any_address(uri.host) ? "" : uri.host,
            uri.port, protocol};
}

/// How nodes talk to each other. In the open, beside listeners that are not, only if that is said.
base::Result<Protocol> controller_protocol(const std::string& name, const Protocols& protocols,
                                           const std::vector<ListenerConfig>& clients) {
    const auto said = protocols.find(name);
    if (said != protocols.end() && uses_sasl(said->second))
        return refused(kProtocols, name +
                                       " is the controller listener, where nodes prove themselves "
                                       "by certificates, not by SASL; make it " +
                                       name + ":SSL (or " + name +
                                       ":PLAINTEXT, if nobody else reaches that port)");
    if (said != protocols.end()) return said->second;
    const auto secured = std::ranges::find_if(
        clients, [](const auto& l) { return l.protocol != Protocol::plaintext; });
    if (secured == clients.end()) return Protocol::plaintext;
    std::string all;
    for (const auto& l : clients) all += l.name + ":" + std::string(config::name(l.protocol)) + ",";
    return refused(kProtocols,
                   secured->name + " is secured, so say how nodes talk to each other: " + all +
                       name + ":SSL (or " + name + ":PLAINTEXT, if nobody else reaches that port)");
}

base::Status advertise(const ListenerUri& uri, ListenerConfig& listener,
                       const char* option = kAdvertised) {
    // As in Kafka, a listener that advertises no host advertises the name of this machine.
    const bool own_name = uri.host.empty() && std::string_view(option) == kAdvertised;
    if (any_address(uri.host) && !own_name)
        return refused(option, uri.name + " advertises " +
                                   (uri.host.empty() ? "no host" : uri.host) +
                                   ", which no client can connect to");
    if (uri.port == 0) return refused(option, uri.name + " advertises port 0");
    listener.advertised_host = uri.host;
    listener.advertised_port = uri.port;
    return base::ok();
}

}  // namespace

base::Result<ListenerUri> parse_listener(std::string_view text) {
    auto wrong = [&](const std::string& why) {
        const auto mistake = value_mistake(text);
        return base::invalid(std::string(text.substr(0, 200)) + " " + why +
                             (mistake.empty() ? "" : ": " + mistake));
    };
    auto scheme = text.find("://");
    if (scheme == std::string_view::npos || scheme == 0) return wrong("is not NAME://host:port");
    ListenerUri uri;
    uri.name = absl::AsciiStrToUpper(std::string(text.substr(0, scheme)));
    auto rest = text.substr(scheme + 3);
    auto colon = rest.rfind(':');
    if (colon == std::string_view::npos) return wrong("has no port");
    auto host = rest.substr(0, colon), port = rest.substr(colon + 1);
    if (host.starts_with('[') && host.ends_with(']') && host.size() >= 2)
        host = host.substr(1, host.size() - 2);
    else if (host.find(':') != std::string_view::npos)
        return wrong("has an IPv6 address without brackets");
    if (!std::ranges::all_of(host, of_hosts)) return wrong("has no proper host");
    uri.host = std::string(host);
    auto [end, error] = std::from_chars(port.data(), port.data() + port.size(), uri.port);
    if (error != std::errc{} || end != port.data() + port.size())
        return wrong("has no proper port");
    return uri;
}

std::vector<std::string> listener_names(const std::string& list) {
    auto out = base::split_list(list);
    for (auto& one : out) one = absl::AsciiStrToUpper(one.substr(0, one.find(':')));
    return out;
}

std::string implied_listeners(const ToldListeners& told) {
    constexpr uint16_t clients_port = 9092, controller_port = 19092;
    std::string clients, controller;
    const auto add = [](std::string& to, const std::string& name, uint16_t port) {
        to += (to.empty() ? "" : ",") + name + "://:" + std::to_string(port);
    };
    const auto own = listener_names(told.controller);
    bool port_taken = false;
    for (const auto& one : base::split_list(told.advertised)) {
        const auto uri = parse_listener(one);
        if (!uri.ok()) continue;  // resolve_listeners() refuses it
        const bool controllers = base::contains(own, uri->name);
        add(controllers ? controller : clients, uri->name, uri->port);
        port_taken = port_taken || uri->port == controller_port;
    }
    if (clients.empty() && told.broker) add(clients, "PLAINTEXT", clients_port);
    const bool meant =
        !own.empty() && (told.controller_port || (own.front() == "CONTROLLER" && !port_taken));
    if (controller.empty() && meant)
        add(controller, own.front(), told.controller_port.value_or(controller_port));
    return clients + (clients.empty() || controller.empty() ? "" : ",") + controller;
}

base::Result<Listeners> resolve_listeners(const ListenerOptions& options) {
    ASSIGN_OR_RETURN(const auto all, parse_all(kListeners, options.listeners));
    ASSIGN_OR_RETURN(const auto protocols, parse_protocols(options.protocols));
    RETURN_IF_ERROR(check_clash(all));
    const auto controller_names = listener_names(options.controller);
    Listeners out;
    for (const auto& uri : all) {
        if (base::contains(controller_names, uri.name)) continue;
        if (!options.broker)
            return refused(kListeners, uri.name +
                                           " is for clients, but process.roles makes this node no "
                                           "broker; leave only the controller's listener, as "
                                           "CONTROLLER://:19092");
        const auto spoken = protocols.find(uri.name);
        if (spoken == protocols.end())
            return refused(kProtocols, "it does not say the protocol of listener " + uri.name);
        out.clients.push_back(opened(uri, spoken->second));
    }
    for (const auto& name : controller_names) {
        const auto uri = std::ranges::find(all, name, &ListenerUri::name);
        if (uri == all.end()) continue;
        const auto spoken = controller_protocol(name, protocols, out.clients);
        const bool optional = options.alone && (options.implied || protocols.contains(name));
        if (!spoken.ok() && !optional) return spoken.status();
        if (spoken.ok()) out.controller = opened(*uri, *spoken);
        else out.closed_controller = name;
        break;
    }
    if (options.broker && out.clients.empty())
        return refused(kListeners, "there is none for clients");
    if (!options.advertised) return out;

    ASSIGN_OR_RETURN(const auto advertised, parse_all(kAdvertised, *options.advertised));
    for (const auto& uri : advertised) {
        auto listener = std::ranges::find(out.clients, uri.name, &ListenerConfig::name);
        ListenerConfig* which = listener == out.clients.end() ? nullptr : &*listener;
        if (out.controller && out.controller->name == uri.name) which = &*out.controller;
        if (!which && base::contains(controller_names, uri.name)) continue;
        if (!which) return refused(kAdvertised, "there is no listener " + uri.name);
        RETURN_IF_ERROR(advertise(uri, *which));
    }
    return out;
}

base::Status advertise_one_address(const std::string& address, int32_t broker,
                                   std::vector<ListenerConfig>& clients) {
    auto uri = parse_listener("ANY://" + address);
    if (!uri.ok())
        return refused(kSingle, address.substr(0, 200) + " is not host:port, as localhost:9092");
    uri->name = "it";
    auto bits = static_cast<uint32_t>(broker);
    for (char& c : uri->host) {
        if (!absl::ascii_isalpha(c)) continue;
        constexpr char capital = 'a' ^ 'A';
        if ((bits & 1) != 0) c = static_cast<char>(c ^ capital);
        bits >>= 1;
    }
    for (auto& listener : clients) RETURN_IF_ERROR(advertise(*uri, listener, kSingle));
    return base::ok();
}

base::Result<std::optional<ListenerConfig>> resolve_http(const std::string& option,
                                                         const std::string& text) {
    if (text.empty()) return std::nullopt;
    const bool secured = text.starts_with("https://");
    const size_t scheme = secured ? 8 : text.starts_with("http://") ? 7 : 0;
    const auto uri = parse_listener("HTTP://" + text.substr(scheme));
    if (!uri.ok()) return base::invalid(option + ": " + text.substr(0, 200) + " is not host:port");
    return opened(*uri, secured ? Protocol::ssl : Protocol::plaintext);
}

}  // namespace config
