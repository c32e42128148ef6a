// /v1/operator/upgrade: Drover's own, in the shape that Nomad's operator endpoints have.
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "engine/base/numbers.hpp"

namespace drover::agent {

using schema::JsonValue;

namespace {

JsonValue server_json(const schema::UpgradeServer& one) {
    const schema::ServerInfo& server = one.server();
    return JsonValue::Object{{"ID", id_text(server.id())},
                             {"Node", server.name()},
                             {"Address", server.address()},
                             {"RaftID", server.raft_id()},
                             {"Release", server.release()},
                             {"LevelMin", std::uint64_t{server.level_min()}},
                             {"LevelMax", std::uint64_t{server.level_max()}},
                             {"Voter", one.voter()},
                             {"HoldsBack", one.holds_back()}};
}

JsonValue status_json(const schema::UpgradeStatus& status) {
    JsonValue::Array servers, gains;
    for (const auto& server : status.servers()) servers.push_back(server_json(server));
    for (const auto& gain : status.gains()) {
        gains.push_back(JsonValue::Object{{"Level", std::uint64_t{gain.level()}},
                                          {"Release", gain.release()},
                                          {"Gained", gain.gained()}});
    }
    return JsonValue::Object{{"Level", std::uint64_t{status.level()}},
                             {"NextLevel", std::uint64_t{status.next_level()}},
                             {"Ready", status.ready()},
                             {"GoingBack", status.going_back()},
                             {"OldestRelease", status.oldest_release()},
                             {"Servers", std::move(servers)},
                             {"Gains", std::move(gains)}};
}

void upgrade_status(const ExchangePtr& exchange) {
    auto request = exchange->envelope();
    request->mutable_query()->mutable_upgrade_status();
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(status_json(response.upgrade_status()));
    });
}

void upgrade_finalize(const ExchangePtr& exchange) {
    const std::string text = exchange->text("level");
    const std::uint32_t level = parse_number<std::uint32_t>(text).value_or(0);
    if (!text.empty() && level == 0) {
        return exchange->fail(400, "level \"" + text +
                                       "\": write a feature level as `operator upgrade status` "
                                       "shows them, or leave it out");
    }
    auto request = exchange->envelope();
    request->mutable_finalize_upgrade()->set_level(level);
    exchange->ask(std::move(request), [](Exchange& one, const schema::Response& response) {
        one.answer(
            JsonValue::Object{{"Level", std::uint64_t{response.upgrade_finalized().level()}}},
            &response);
    });
}

}  // namespace

Routes upgrade_routes() {
    return {
        {on_get, "/v1/operator/upgrade/status", upgrade_status, "operator:read"},
        // No token can exist until the upgrade to access control is finalized.
        {on_write, "/v1/operator/upgrade/finalize", upgrade_finalize, "operator:write", free_form,
         open_body(no_content)},
    };
}

}  // namespace drover::agent
