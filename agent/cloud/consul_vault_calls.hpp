// Sends calls to Consul and Vault over HTTP, with each product's headers for tokens and namespaces.
#pragma once

#include <atomic>
#include <functional>

#include "agent/config/consul_vault.hpp"
#include "engine/consul_vault/http.hpp"
#include "io/curl/http_loop.hpp"

namespace drover::agent::external {

using consul_vault::Answer;
using consul_vault::Call;
using consul_vault::items_of;
using consul_vault::Json;
using consul_vault::member;
using consul_vault::members_of;
using consul_vault::number_in;
using consul_vault::text_in;
using consul_vault::truth_in;

using OnAnswer = std::function<void(const Answer&)>;

// Call this only on the loop's strand. `on_answer` runs there later, unless the ticket is
// cancelled.
io::HttpLoop::Ticket send_call(io::HttpLoop& loop, const Endpoint& endpoint, Call call,
                               OnAnswer on_answer);

// Sends one request outside any loop, and blocks.
[[nodiscard]] Answer send_and_wait(const Endpoint& endpoint, const Call& call,
                                   const std::atomic<bool>& stopping = false);

}  // namespace drover::agent::external
