// Connects the listeners, the zone and the service cache. See dns_server.hpp.
#include "agent/dns/dns_server.hpp"

#include <list>

#include "agent/dns/listeners.hpp"
#include "agent/dns/service_cache.hpp"

namespace drover::agent::dns {
namespace {

constexpr std::size_t waiting_questions_max = 4096;
// This timeout is shorter than the five seconds after which resolvers give up.
constexpr Duration dns_query_timeout = std::chrono::seconds{2};

}  // namespace

struct DnsServer::Parts {
    // A DNS query that waits for the servers' first response about its service.
    struct Waiting {
        Question question;
        IpProtocol protocol;
        Listeners::Respond respond;
        io::Strand::Timer timer{};
    };

    explicit Parts(const DnsBlock& settings)
        : ttl{static_cast<std::uint32_t>(settings.ttl / std::chrono::seconds{1})} {}
    ~Parts() { loop->stop(); }
    Parts(const Parts&) = delete;
    Parts& operator=(const Parts&) = delete;

    void send(const Waiting& pending, const Reply& reply) const {
        pending.respond(write_reply(pending.question, reply, ttl, pending.protocol));
    }

    void on_query(std::string_view bytes, IpProtocol protocol, Listeners::Respond respond) {
        auto question = read_question(bytes);
        if (!question) return respond({});
        Waiting pending{std::move(*question), protocol, std::move(respond)};
        if (const auto reply = zone->answer(pending.question)) return send(pending, *reply);
        if (waiting.size() >= waiting_questions_max) return send(pending, {Code::server_failure});
        const auto entry = waiting.insert(waiting.end(), std::move(pending));
        entry->timer = loop->after(dns_query_timeout, [this, entry] {
            send(*entry, {Code::server_failure});
            waiting.erase(entry);
        });
    }

    void answer_waiting() {
        for (auto one = waiting.begin(); one != waiting.end();) {
            const auto reply = zone->answer(one->question);
            if (!reply) {
                ++one;
                continue;
            }
            loop->cancel(one->timer);
            send(*one, *reply);
            one = waiting.erase(one);
        }
    }

    const std::uint32_t ttl;
    const std::shared_ptr<io::Strand> loop = std::make_shared<io::Strand>();
    Listeners listeners{*loop, [this](std::string_view bytes, IpProtocol protocol, auto respond) {
                            on_query(bytes, protocol, std::move(respond));
                        }};
    std::optional<ServiceCache> cache;  // cache and zone are created on the loop's thread
    std::optional<Zone> zone;
    std::list<Waiting> waiting;
};

Result<std::unique_ptr<DnsServer>> DnsServer::start(const DnsBlock& settings,
                                                    const std::vector<io::Ip>& addresses,
                                                    Servers servers) {
    const auto domain = io::parse_host_name(settings.domain);
    if (!domain) return fail(Errc::invalid_argument, "dns.domain is not a domain name");
    auto parts = std::make_unique<Parts>(settings);
    for (const io::Ip& address : addresses) {
        if (auto bound = parts->listeners.bind(address, settings.port); !bound)
            return tl::unexpected{bound.error()};
    }
    parts->loop->post([own = parts.get(), domain, way = std::move(servers)] {
        own->cache.emplace(own->loop, way, [own] { own->answer_waiting(); });
        own->zone.emplace(*domain, *own->cache, std::random_device{}());
        own->listeners.serve();
    });
    return std::unique_ptr<DnsServer>{new DnsServer{std::move(parts)}};
}

DnsServer::DnsServer(std::unique_ptr<Parts> parts) : parts_{std::move(parts)} {}
DnsServer::~DnsServer() = default;

}  // namespace drover::agent::dns
