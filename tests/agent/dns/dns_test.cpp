// Tests the DNS server over real sockets, with a fake service catalogue.
#include <gtest/gtest.h>

#include <map>
#include <mutex>
#include <set>

#include "agent/dns/dns_server.hpp"
#include "engine/schema/request.pb.h"
#include "tests/agent/dns/dns_client.hpp"
#include "tests/agent/ports.hpp"
#include "tests/agent/support.hpp"

namespace drover::agent {
namespace {

using cluster::eventually;
using Instance = schema::ServiceRegistration;

class FakeDnsCatalog {
public:
    dns::Servers servers() {
        return {[this](schema::Request request, dns::Servers::OnResponse respond) {
                    const std::lock_guard lock{mutex_};
                    blocked_.emplace(++asked_, std::pair{std::move(request), std::move(respond)});
                    answer();
                    return asked_;
                },
                [this](std::uint64_t asked) {
                    const std::lock_guard lock{mutex_};
                    blocked_.erase(asked);
                }};
    }
    template <class Change>
    void change(Change how) {
        const std::lock_guard lock{mutex_};
        how();
        ++index_;
        answer();
    }
    // Returns the total number of requests, and the number that are currently blocked.
    std::pair<std::uint64_t, std::size_t> load() {
        const std::lock_guard lock{mutex_};
        return {asked_, blocked_.size()};
    }

    std::vector<Instance> instances;  // modify these two only inside change()
    bool is_down{};

private:
    void answer() {
        std::erase_if(blocked_, [this](const auto& one) {
            const auto& [request, respond] = one.second;
            if (request.query().min_index() >= index_) return false;
            respond(response_to(request));
            return true;
        });
    }
    server::ResponsePtr response_to(const schema::Request& request) const {
        auto response = std::make_shared<schema::Response>();
        response->set_index(index_);
        std::set<std::pair<std::string, std::string>> names;
        for (const Instance& one : instances) {
            if (request.query().has_list_services()) {
                if (!names.emplace(one.namespace_(), one.service_name()).second) continue;
                auto& space = *response->mutable_service_names()->add_namespaces();
                space.set_namespace_(one.namespace_());
                space.add_services()->set_service_name(one.service_name());
            } else if (one.namespace_() == request.namespace_() &&
                       one.service_name() == request.query().service()) {
                *response->mutable_services()->add_instances() = one;
            }
        }
        if (is_down) response->mutable_failure()->set_message("no server answers");
        return response;
    }

    std::mutex mutex_;
    std::uint64_t index_{2}, asked_{};
    std::map<std::uint64_t, std::pair<schema::Request, dns::Servers::OnResponse>> blocked_;
};

class Dns : public testing::Test {
protected:
    Instance& add(const std::string& service, const std::string& address, int port = 80) {
        Instance& one = catalog_.instances.emplace_back();
        one.set_namespace_("default");
        one.set_service_name(service);
        one.set_address(address);
        one.set_port(port);
        one.set_health(Instance::PASSING);
        return one;
    }
    Result<std::unique_ptr<dns::DnsServer>> another_server() {
        return dns::DnsServer::start({.port = ports_.first()}, {*io::Ip::parse("127.0.0.1")},
                                     catalog_.servers());
    }
    void start() { server_ = another_server().value(); }
    std::string ask(const std::string& name, const char* type = "A") const {
        return udp_.ask(name, type).text();
    }

    FakeDnsCatalog catalog_;
    cluster::Ports ports_{1};
    std::unique_ptr<dns::DnsServer> server_;
    DnsClient udp_{ports_.first()};
};

TEST_F(Dns, returns_the_instances_that_take_traffic) {
    add("web", "10.0.0.1").add_tags("V1.2");
    add("web", "10.0.0.1", 81).set_weight(5);
    add("Web", "fd00::1").add_tags("six");
    add("web", "10.0.0.2").set_health(Instance::WARNING);
    add("web", "10.0.0.3").set_health(Instance::FAILING);
    add("web", "10.0.0.4").set_health(Instance::PENDING);
    add("web", "10.0.0.5").set_namespace_("Team");
    start();
    EXPECT_EQ(ask("wEb.Service.DROVER"), "A 10.0.0.1, A 10.0.0.2");
    EXPECT_EQ(ask("web.service.drover", "AAAA"), "AAAA fd00::1");
    EXPECT_EQ(ask("v1.2.web.service.drover"), "A 10.0.0.1");
    EXPECT_EQ(ask("web.service.team.drover"), "A 10.0.0.5");
    const std::string six = "fd000000000000000000000000000001.addr.drover.";
    const DnsAnswer all = udp_.ask("_web._tcp.service.drover", "SRV");
    EXPECT_EQ(all.text(),
              "SRV 1 1 80 0a000001.addr.drover., SRV 1 1 80 0a000002.addr.drover., SRV 1 1 80 " +
                  six + ", SRV 1 5 81 0a000001.addr.drover.");
    EXPECT_EQ(all.additional.size(), 3U);
    EXPECT_EQ(ask("_web._six.service.default.drover", "SRV"), "SRV 1 1 80 " + six);
    EXPECT_EQ(ask("0a000002.addr.drover"), "A 10.0.0.2");
    EXPECT_EQ(ask(six, "AAAA"), "AAAA fd00::1");
    EXPECT_TRUE(
        eventually([&] { return udp_.ask("web.service.drover").answers[0] == "A 10.0.0.1"; }));
    EXPECT_TRUE(
        eventually([&] { return udp_.ask("web.service.drover").answers[0] == "A 10.0.0.2"; }));
}

TEST_F(Dns, gives_a_host_name_as_an_alias) {
    add("db", "db.example.org", 5432);
    add("odd", "no host name");
    start();
    EXPECT_EQ(ask("db.service.drover"), "CNAME db.example.org.");
    EXPECT_EQ(ask("db.service.drover", "SRV"), "SRV 1 1 5432 db.example.org.");
    EXPECT_EQ(ask("odd.service.drover", "SRV"), "NOERROR");
}

TEST_F(Dns, distinguishes_nxdomain_from_an_empty_answer) {
    add("web", "10.0.0.1");
    add("sick", "10.0.0.2").set_health(Instance::FAILING);
    start();
    for (const char* name : {"none.service.drover", "v9.web.service.drover", "web.drover",
                             "web.service.team.drover", "0a00zz01.addr.drover"})
        EXPECT_EQ(ask(name), "NXDOMAIN") << name;
    for (const char* name : {"sick.service.drover", "service.drover", "_tcp.service.drover",
                             "service.default.drover", "addr.drover", "drover"})
        EXPECT_EQ(ask(name), "NOERROR") << name;
    EXPECT_EQ(ask("web.service.drover", "TXT"), "NOERROR");
    EXPECT_EQ(udp_.ask("none.service.drover").authority, udp_.ask("drover", "SOA").answers);
    EXPECT_TRUE(ask("drover", "SOA").starts_with("SOA drover. "));
    EXPECT_EQ(ask("example.org"), "REFUSED");
    EXPECT_EQ(ask("drover", "AXFR"), "REFUSED");
}

TEST_F(Dns, rejects_malformed_queries) {
    start();
    const std::string good = dns_query("drover", "SOA", 1232);
    const auto with = [&](std::size_t place, char value) {
        std::string bytes = good;
        bytes[place] = value;
        return bytes;
    };
    udp_.send("short");
    udp_.send(with(2, '\x80'));  // a response is not answered
    for (const auto& [bytes, code] : {std::pair{good.substr(0, 15), "FORMERR"},
                                      {with(5, 2), "FORMERR"},
                                      {with(2, 5 << 3), "NOTIMPL"},
                                      {with(good.size() - 5, 1), "BADVERS"},
                                      {good, "NOERROR"}}) {
        udp_.send(bytes);
        EXPECT_EQ(udp_.receive().code, code);
    }
}

TEST_F(Dns, truncates_a_long_answer_to_the_udp_limit) {
    for (int i = 0; i < 100; ++i) add("web", "10.0.0." + std::to_string(i));
    start();
    const DnsAnswer plain = udp_.ask("web.service.drover");
    EXPECT_TRUE(plain.is_cut);
    EXPECT_EQ(plain.answers.size(), 29U);
    EXPECT_LE(plain.size, 512U);
    const DnsAnswer wide = udp_.ask("web.service.drover", "SRV", 4096);
    EXPECT_EQ(wide.answers.size(), 100U);
    EXPECT_LT(wide.additional.size(), 100U);
    EXPECT_FALSE(wide.is_cut);
    const DnsClient tcp{ports_.first(), SOCK_STREAM};
    EXPECT_EQ(tcp.ask("web.service.drover", "SRV").additional.size(), 100U);
}

TEST_F(Dns, answers_a_pipeline_in_order_and_closes_the_idlest_of_too_many_connections) {
    for (int i = 0; i < 20; ++i) add("s" + std::to_string(i), "10.0.0." + std::to_string(i));
    start();
    std::vector<DnsClient> idle;
    idle.reserve(256);
    for (int i = 0; i < 256; ++i) idle.emplace_back(ports_.first(), SOCK_STREAM);
    const DnsClient tcp{ports_.first(), SOCK_STREAM};
    for (int i = 0; i < 20; ++i)
        tcp.send(dns_query("s" + std::to_string(i) + ".service.drover", "A"));
    tcp.stop_sending();
    for (int i = 0; i < 20; ++i) EXPECT_EQ(tcp.receive().text(), "A 10.0.0." + std::to_string(i));
    EXPECT_EQ(idle.front().ask("drover").code, "no answer");
}

TEST_F(Dns, sends_no_request_for_a_cached_or_missing_name) {
    add("web", "10.0.0.1");
    start();
    EXPECT_EQ(ask("web.service.drover"), "A 10.0.0.1");
    ASSERT_TRUE(eventually([&] { return catalog_.load().second == 2; }));
    const auto before = catalog_.load();
    for (int i = 0; i < 100; ++i) {
        EXPECT_EQ(ask("web.service.drover"), "A 10.0.0.1");
        EXPECT_EQ(ask("s" + std::to_string(i) + ".service.drover"), "NXDOMAIN");
    }
    EXPECT_EQ(catalog_.load(), before);
    catalog_.change([&] { catalog_.instances.clear(); });
    EXPECT_TRUE(eventually([&] { return ask("web.service.drover") == "NXDOMAIN"; }));
    server_.reset();
    EXPECT_EQ(catalog_.load().second, 0U);
}

TEST_F(Dns, answers_from_its_cache_while_servers_are_down) {
    add("web", "10.0.0.1");
    add("db", "10.0.0.9");
    start();
    EXPECT_EQ(ask("web.service.drover"), "A 10.0.0.1");
    catalog_.change([&] { catalog_.is_down = true; });
    EXPECT_EQ(ask("db.service.drover"), "SERVFAIL");
    EXPECT_EQ(ask("web.service.drover"), "A 10.0.0.1");
    catalog_.change([&] {
        catalog_.is_down = false;
        catalog_.instances[0].set_address("10.0.0.2");
    });
    EXPECT_TRUE(eventually([&] { return ask("web.service.drover") == "A 10.0.0.2"; }));
}

TEST_F(Dns, names_the_port_that_is_taken) {
    start();
    const auto second = another_server();
    ASSERT_FALSE(second);
    EXPECT_TRUE(second.error().message.contains(std::to_string(ports_.first())));
}

TEST(DnsSettings, a_port_or_address_enables_dns_and_bad_values_fail) {
    const auto state = [](const char* text) -> std::string {
        Config config;
        if (!merge_text(config, "agent.hcl", text)) return "refused";
        if (!config.dns.enabled) return "off";
        return config.dns.address + ":" + std::to_string(config.dns.port);
    };
    EXPECT_EQ(state("dns { ttl = \"5s\" }"), "off");
    EXPECT_EQ(state("dns { enabled = true }"), "127.0.0.1:4653");
    EXPECT_EQ(state("ports { dns = 53 }\naddresses { dns = \"10.0.0.1\" }"), "10.0.0.1:53");
    EXPECT_EQ(state("ports { dns = 53 }\ndns { enabled = false }"), "off");
    for (const char* text : {"dns { port = 0 }", "dns { domain = \"a..b\" }",
                             "dns { ttl = \"1.5s\" }", "dns { recursors = [] }"})
        EXPECT_EQ(state(text), "refused") << text;
}

}  // namespace
}  // namespace drover::agent
