// Nomad's web UI needs evaluations in a different shape than other clients do, and is detected by
// its Referer. Any client can set that header, so it must never affect permissions.
#pragma once

#include "engine/schema/evaluation.pb.h"
#include "engine/schema/json_value.hpp"
#include "io/http/http.hpp"

namespace drover::agent {

// Whether the request's Referer is a page below /ui/.
[[nodiscard]] bool comes_from_web_interface(const io::HttpRequest& request);

// Whether the route uses evaluation_for(). Its responses then need the header "Vary: Referer".
[[nodiscard]] bool depends_on_referer(const io::HttpRequest& request);

// Serializes an evaluation. Other clients get every member, as in release 0.2.0. The web UI gets no
// empty NodeID, because it would treat that as a node's id and its node list would fail.
[[nodiscard]] schema::JsonValue evaluation_for(const io::HttpRequest& request,
                                               const schema::Evaluation& evaluation);

}  // namespace drover::agent
