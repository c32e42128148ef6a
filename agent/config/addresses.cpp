#include "agent/config/addresses.hpp"

#include <optional>
#include <sstream>
#include <utility>

#include "io/address_template/template.hpp"
#include "io/net/address.hpp"

namespace drover::agent {
namespace {

constexpr std::uint16_t rpc_port = 4647;  // the default for a server address without a port

// The address settings of one port: http, rpc or serf.
struct Service {
    std::string name;
    const std::string& bound;
    const std::string& advertised;
    std::uint16_t port;
};

class Finder {
public:
    Finder(const Config& config, const io::Interfaces& interfaces, bool has_ipv6)
        : config_{config}, interfaces_{interfaces}, has_ipv6_{has_ipv6} {}

    Addressing find() {
        const Addresses& bound = config_.addresses;
        const Addresses& configured = config_.advertise;
        Addressing found;
        found.http = endpoint({"http", bound.http, configured.http, config_.ports.http});
        found.rpc = endpoint({"rpc", bound.rpc, configured.rpc, config_.ports.rpc});
        found.serf = endpoint({"serf", bound.serf, configured.serf, config_.ports.serf});
        if (config_.server.enabled) {
            const JoinBlock& join = config_.server.join;
            const std::uint16_t port = config_.ports.serf;
            found.start_join = joined("server.server_join.start_join", join.start, port);
            found.retry_join = joined("server.server_join.retry_join", join.retry, port);
            if (!config_.dev_mode) warn_of_loopback(found.rpc.advertised);
        } else {
            found.servers = joined("client.servers", config_.client.servers, rpc_port);
            for (auto& server : joined("client.server_join", config_.client.join.all(), rpc_port))
                found.servers.push_back(std::move(server));
        }
        found.warnings = std::move(warnings_);
        found.sources = std::move(sources_);
        return found;
    }

private:
    [[noreturn]] static void refuse(const std::string& key, const std::string& value,
                                    const std::string& message,
                                    Errc code = Errc::invalid_argument) {
        throw fail(code, key + " \"" + value + "\": " + message);
    }

    // Expands the address templates in `value`, and splits the result at spaces.
    std::vector<std::string> words(const std::string& key, const std::string& value) const {
        const auto text = io::expand_template(value, interfaces_);
        if (!text) refuse(key, value, text.error().message);
        std::istringstream stream{*text};
        std::vector<std::string> found;
        for (std::string word; stream >> word;) found.push_back(word);
        if (!found.empty()) return found;
        std::string own;
        for (const auto& one : interfaces_.addresses)
            own += (own.empty() ? "" : ", ") + one.ip.text() + " (" + one.device + ")";
        refuse(key, value, "no address of this machine matches; it has " + own, Errc::not_found);
    }

    std::string only_word(const std::string& key, const std::string& value) const {
        auto found = words(key, value);
        if (found.size() > 1)
            refuse(key, value,
                   "these are " + std::to_string(found.size()) +
                       " addresses, but only one is allowed here");
        return std::move(found.front());
    }

    Endpoint endpoint(const Service& service) {
        const bool own = !service.bound.empty();
        const std::string& configured = own ? service.bound : config_.bind_addr;
        const std::string key = own ? "addresses." + service.name : "bind_addr";
        std::vector<std::string> hosts{""};
        if (!configured.empty()) {
            hosts = service.name == "http" ? words(key, configured)
                                           : std::vector{only_word(key, configured)};
        }
        Endpoint found;
        for (auto& host : hosts) {
            if (host.starts_with("unix://")) {
                found.listen.push_back(host);
                continue;
            }
            host = unbracketed(host);
            const std::string any = has_ipv6_ ? "::" : "0.0.0.0";
            found.listen.push_back(io::join_address(host.empty() ? any : host, service.port));
        }
        if (service.advertised.empty()) {
            found.advertised = io::join_address(reachable(hosts.front()), service.port);
            return found;
        }
        const std::string advertise = "advertise." + service.name;
        const std::string address = only_word(advertise, service.advertised);
        auto complete = io::complete_address(address, service.port);
        if (!complete) refuse(advertise, service.advertised, complete.error().message);
        found.advertised = std::move(*complete);
        return found;
    }

    static std::string unbracketed(const std::string& host) {
        const bool bracketed = host.size() > 2 && host.front() == '[' && host.back() == ']';
        return bracketed ? host.substr(1, host.size() - 2) : host;
    }

    // Returns an address that other agents can dial, in place of a wildcard address.
    std::string reachable(const std::string& host) {
        const auto ip = io::Ip::parse(host);
        const bool any =
            host.empty() || host.starts_with("unix://") || (ip && ip->is_unspecified());
        if (!any) return host;
        const io::Families families = !ip      ? io::Families::both
                                      : ip->v6 ? io::Families::ipv6_first
                                               : io::Families::ipv4;
        const auto chosen = io::choose_address(interfaces_, families);
        if (!chosen) return families == io::Families::ipv6_first ? "::1" : "127.0.0.1";
        if (!chosen->others.empty() && warnings_.empty()) {
            std::string others;
            for (const auto& other : chosen->others)
                others += (others.empty() ? "" : ", ") + other.text();
            warnings_.push_back(
                "this machine has no default route, so the agent advertises its first address, " +
                chosen->ip.text() + "; it also has " + others +
                ": set advertise.http, advertise.rpc and advertise.serf to choose");
        }
        return chosen->ip.text();
    }

    std::vector<std::string> joined(const std::string& key,
                                    const std::vector<std::string>& configured,
                                    std::uint16_t port) {
        std::vector<std::string> found;
        for (const auto& value : configured) {
            if (is_join_source(value)) {
                auto source = parse_join_source(value);
                if (!source)
                    throw fail(Errc::invalid_argument, key + ": " + source.error().message);
                sources_.push_back(std::move(*source));
                continue;
            }
            for (const auto& word : words(key, value)) {
                auto complete = io::complete_address(word, port);
                if (!complete) refuse(key, value, complete.error().message);
                found.push_back(std::move(*complete));
            }
        }
        return found;
    }

    void warn_of_loopback(const std::string& advertised) {
        if (!is_loopback(advertised)) return;
        warnings_.push_back(
            "this server advertises " + advertised +
            ", which other machines cannot reach: for servers and nodes on other machines set "
            "bind_addr to an address that they can reach, or advertise.http, advertise.rpc and "
            "advertise.serf");
    }

    const Config& config_;
    const io::Interfaces& interfaces_;
    bool has_ipv6_;
    std::vector<std::string> warnings_;
    std::vector<JoinSource> sources_;
};

}  // namespace

Result<Addressing> find_addresses(const Config& config, const io::Interfaces& interfaces,
                                  bool has_ipv6) {
    try {
        return Finder{config, interfaces, has_ipv6}.find();
    } catch (const tl::unexpected<Error>& refused) {
        return refused;
    }
}

bool is_loopback(const std::string& address) {
    const auto parts = io::split_address(address);
    const auto ip = parts ? io::Ip::parse(parts->host) : std::nullopt;
    return ip && ip->is_loopback();
}

}  // namespace drover::agent
