// Fuzzes DNS queries. Each reply must fit in a datagram and carry the query's ID.
#include <cstdint>
#include <cstdlib>

#include "agent/dns/zone.hpp"
#include "engine/schema/catalog.pb.h"

namespace {

using namespace drover;
using namespace drover::agent::dns;

// Answers every name with more instances than fit in a datagram.
class FullDirectory : public Directory {
public:
    FullDirectory() {
        for (int i = 0; i < 60; ++i) {
            auto& one = all_.emplace_back();
            one.set_address((i % 2 == 0 ? "10.0.0." : "fd00::") + std::to_string(i));
            one.add_tags("v1");
            one.set_health(schema::ServiceRegistration::PASSING);
        }
    }
    std::optional<Instances> instances(const std::string&, const std::string&) override {
        Instances found;
        for (const auto& one : all_) found.push_back(&one);
        return found;
    }
    std::optional<bool> has_services(const std::string&) override { return true; }

private:
    std::vector<schema::ServiceRegistration> all_;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    const std::string_view bytes{reinterpret_cast<const char*>(data), size};
    const auto question = read_question(bytes);
    if (!question) return 0;
    FullDirectory directory;
    Zone zone{{"drover"}, directory, 1};
    const std::string answer = write_reply(*question, *zone.answer(*question), 0, IpProtocol::udp);
    const bool fits = answer.size() <= 512 || answer.size() <= question->edns_bytes.value_or(0);
    if (!fits || !answer.starts_with(bytes.substr(0, 2))) std::abort();
    return 0;
}
