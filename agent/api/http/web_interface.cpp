// Detects requests from Nomad's web UI and adapts evaluations for it. See web_interface.hpp.
#include "agent/api/http/web_interface.hpp"

#include <string>

#include "engine/schema/json.hpp"

namespace drover::agent {

bool comes_from_web_interface(const io::HttpRequest& request) {
    const std::string* const page = io::find_header(request.headers, "Referer");
    return page != nullptr && page->contains("/ui/");
}

bool depends_on_referer(const io::HttpRequest& request) {
    const auto& segments = request.segments;
    if (segments.size() < 2 || segments[0] != "v1") return false;
    return segments[1] == "evaluation" || segments[1] == "evaluations" ||
           (segments[1] == "job" && segments.back() == "evaluations");
}

schema::JsonValue evaluation_for(const io::HttpRequest& request,
                                 const schema::Evaluation& evaluation) {
    schema::JsonValue whole = schema::to_json_value(evaluation);
    if (evaluation.node_id().empty() && comes_from_web_interface(request)) whole.remove("NodeID");
    return whole;
}

}  // namespace drover::agent
