// The whole state as one file: saved from a running cluster, and brought back into one.
#include <utility>

#include "agent/api/http/snapshot_restore.hpp"
#include "agent/api/json/shapes.hpp"
#include "agent/api/routes/routes.hpp"
#include "agent/crypto/digests.hpp"
#include "agent/rpc/snapshot_calls.hpp"
#include "engine/base/base64.hpp"

namespace drover::agent {
namespace {

void answer_snapshot(Exchange& one, const schema::Response& response) {
    const std::string& file = response.snapshot_file();
    one.answer_file(file, {{"Digest", "sha-256=" + base64_encoded(login::sha256_of(file))}},
                    response);
}

void show_snapshot_schedule(const ExchangePtr& exchange) {
    exchange->require("operator:read", [](Exchange& allowed) {
        auto request = allowed.envelope();
        request->mutable_host_call()->set_name(snapshot_schedule_call);
        allowed.ask(std::move(request), [](Exchange& one, const schema::Response& response) {
            one.answer_printed(response.host_answer(), response);
        });
    });
}

void restore(const ExchangePtr& exchange) {
    exchange->work_if_allowed(exchange->access_check("management"), Exchange::Effort::by_size,
                              restore_snapshot);
}

}  // namespace

Routes snapshot_routes() {
    return {
        {on_get, "/v1/operator/snapshot",
         read_all<&schema::Query::mutable_snapshot, answer_snapshot>, "snapshot-save", raw_bytes},
        {on_write, "/v1/operator/snapshot", restore, "management", free_form,
         RouteBody{snapshot_bytes_max, RouteBody::Sender::with_right, raw_bytes}},
        {on_get, "/v1/operator/snapshot/schedule", show_snapshot_schedule, "operator:read"},
    };
}

}  // namespace drover::agent
