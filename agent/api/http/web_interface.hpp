// Nomad's web interface needs evaluations in another shape than programs do. Any client can set the
// Referer, so it must never decide what a caller may see or do.
#pragma once

#include "engine/schema/json_value.hpp"
#include "engine/schema/request.pb.h"
#include "io/http/http.hpp"

namespace drover::agent {

// True where the request's Referer is a page below /ui/.
[[nodiscard]] bool comes_from_web_interface(const io::HttpRequest& request);

// True for the routes that answer through evaluation_for(). A cache must be told so with Vary.
[[nodiscard]] bool depends_on_referer(const io::HttpRequest& request);

// Programs get every member, as they did from release 0.2.0. The web interface gets no empty
// NodeID: it would take that for the id of a node, and its list of nodes would then fail.
[[nodiscard]] schema::JsonValue evaluation_for(const io::HttpRequest& request,
                                               const schema::Evaluation& evaluation);

}  // namespace drover::agent
