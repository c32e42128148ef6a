#include "sim/tools/coverage/boundary_coverage.hpp"

#include <boost/core/demangle.hpp>

#include "engine/client/boundary.hpp"
#include "engine/consul_vault/boundary.hpp"
#include "engine/schema/request.pb.h"
#include "engine/server/boundary.hpp"

namespace drover::sim {
namespace {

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

}  // namespace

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

}  // namespace drover::sim
