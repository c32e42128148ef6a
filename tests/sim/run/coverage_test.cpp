// Every input, effect and request type of the two engines occurs in some scenario, or is listed in
// unreached.txt with a reason.
#include <gtest/gtest.h>

#include <boost/core/demangle.hpp>
#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>
#include <string>
#include <variant>

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"
#include "sim/run/run.hpp"
#include "sim/scenario/scenario_reader.hpp"

namespace drover::sim {
namespace {

// Maps a name, such as "node input TaskExited", to whether a run has reached it.
using Reached = std::map<std::string, bool>;

template <class... Types>
void list_alternatives(Reached& all, const std::string& kind, const Coverage::Alternatives& seen,
                       std::type_identity<std::variant<Types...>> /*variant*/) {
    std::size_t index = 0;
    for (const std::string& type : {boost::core::demangle(typeid(Types).name())...})
        all[kind + " " + type.substr(type.rfind(':') + 1)] = seen.test(index++);
}

void list_fields(Reached& all, const std::string& kind, const std::set<int>& seen,
                 const google::protobuf::OneofDescriptor& oneof) {
    for (int i = 0; i < oneof.field_count(); ++i)
        all[kind + " " + oneof.field(i)->name()] = seen.contains(oneof.field(i)->number());
}

Reached reached_in(const Coverage& seen) {
    Reached all;
    list_alternatives(all, "server input", seen.server_inputs, std::type_identity<server::Input>{});
    list_alternatives(all, "server effect", seen.server_effects,
                      std::type_identity<server::Effect>{});
    list_alternatives(all, "node input", seen.client_inputs, std::type_identity<client::Input>{});
    list_alternatives(all, "node effect", seen.client_effects,
                      std::type_identity<client::Effect>{});
    list_alternatives(all, "integration input", seen.integration_inputs,
                      std::type_identity<consul_vault::Input>{});
    list_alternatives(all, "integration effect", seen.integration_effects,
                      std::type_identity<consul_vault::Effect>{});
    list_fields(all, "request", seen.requests,
                *schema::Request::descriptor()->FindOneofByName("body"));
    list_fields(all, "query", seen.queries, *schema::Query::descriptor()->FindOneofByName("kind"));
    return all;
}

Coverage coverage_of_all_scenarios() {
    Coverage seen;
    for (const auto& entry : std::filesystem::directory_iterator{DROVER_SOURCE_DIR "/scenarios"}) {
        if (entry.path().extension() != ".yaml") continue;
        std::ostringstream text;
        text << std::ifstream{entry.path()}.rdbuf();
        const Scenario scenario = read_scenario(text.str(), entry.path().string()).value();
        if (!scenario.large) seen.add(run(scenario, 1, nullptr).coverage);
    }
    return seen;
}

// A paragraph of the file has a reason, in lines that begin with "#", and then the names.
std::set<std::string> names_with_a_reason() {
    std::ifstream file{DROVER_SOURCE_DIR "/tests/sim/run/unreached.txt"};
    std::set<std::string> names;
    bool has_reason = false;
    for (std::string line; std::getline(file, line);) {
        if (line.empty() || line.starts_with('#')) {
            has_reason = !line.empty();
        } else if (has_reason) {
            names.insert(line);
        }
    }
    return names;
}

TEST(Coverage, EveryInputEffectAndRequestIsReachedOrHasAReason) {
#ifdef __SANITIZE_ADDRESS__
    GTEST_SKIP() << "another test has run these scenarios under the sanitizers";
#endif
    std::set<std::string> excused = names_with_a_reason();
    for (const auto& [name, is_reached] : reached_in(coverage_of_all_scenarios())) {
        const bool is_excused = excused.erase(name) != 0;
        EXPECT_TRUE(is_reached || is_excused)
            << name << ": no scenario reaches it; add one, or a reason to unreached.txt";
        EXPECT_FALSE(is_reached && is_excused)
            << name << ": a scenario reaches it; remove it from unreached.txt";
    }
    for (const std::string& name : excused) ADD_FAILURE() << "there is no " << name;
}

}  // namespace
}  // namespace drover::sim
