// See dns_server.hpp.
#include "agent/dns/dns_server.hpp"

#include <list>

#include "agent/dns/listeners.hpp"
#include "agent/dns/service_cache.hpp"

namespace drover::agent::dns {
namespace {

constexpr std::size_t waiting_questions_max = 4096;
// Resolvers give up after five seconds.
constexpr Duration question_patience = std::chrono::seconds{2};

}  // namespace

struct DnsServer::Parts {
    // For the first answer of the servers about its service.
    struct Waiting {
        Question question;
        Carrier carrier;
        Listeners::Respond respond;
        SocketLoop::Timer timer{};
    };

    explicit Parts(const DnsBlock& settings)
        : ttl{static_cast<std::uint32_t>(settings.ttl / std::chrono::seconds{1})} {}
    ~Parts() { loop->stop(); }
    Parts(const Parts&) = delete;
    Parts& operator=(const Parts&) = delete;

    void send(const Waiting& asked, const Reply& reply) const {
        asked.respond(write_reply(asked.question, reply, ttl, asked.carrier));
    }

    void on_query(std::string_view bytes, Carrier carrier, Listeners::Respond respond) {
        auto question = read_question(bytes);
        if (!question) return respond({});
        Waiting asked{std::move(*question), carrier, std::move(respond)};
        if (const auto reply = zone->answer(asked.question)) return send(asked, *reply);
        if (waiting.size() >= waiting_questions_max) return send(asked, {Code::server_failure});
        const auto place = waiting.insert(waiting.end(), std::move(asked));
        place->timer = loop->after(question_patience, [this, place] {
            send(*place, {Code::server_failure});
            waiting.erase(place);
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
    const std::shared_ptr<SocketLoop> loop = std::make_shared<SocketLoop>();
    Listeners listeners{*loop, [this](std::string_view bytes, Carrier carrier, auto respond) {
                            on_query(bytes, carrier, std::move(respond));
                        }};
    std::optional<ServiceCache> cache;  // both are made on the loop's thread
    std::optional<Zone> zone;
    std::list<Waiting> waiting;
};

Result<std::unique_ptr<DnsServer>> DnsServer::start(const DnsBlock& settings,
                                                    const std::vector<io::Ip>& addresses,
                                                    Servers servers) {
    const auto domain = io::parse_host_name(settings.domain);
    if (!domain) return fail(Errc::invalid_argument, "dns.domain is no domain name");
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
