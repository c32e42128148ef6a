// Enforces the `needs` options of request.proto.
#include "engine/acl/rules.hpp"
#include "engine/base/ensure.hpp"
#include "engine/schema/needs.pb.h"
#include "engine/schema/objects/declarations.hpp"

namespace drover::acl {
namespace {

using Needs = schema::Needs;

// The field of a request's `body`, or of a query's `kind`, that is set.
struct Kind {
    const google::protobuf::Message& message;
    const google::protobuf::FieldDescriptor* field;  // null for an empty request

    [[nodiscard]] std::string value() const {
        return message.GetReflection()->GetString(message, field);
    }
};

Kind kind_of(const schema::Request& request) {
    if (!request.has_query())
        return {request, schema::Request::descriptor()->FindFieldByNumber(request.body_case())};
    const schema::Query& query = request.query();
    return {query, schema::Query::descriptor()->FindFieldByNumber(query.kind_case())};
}

const Needs& declared_needs(const schema::Request& request, const Kind& kind) {
    if (request.query().has_view()) return schema::declaration_of(request.query().view()).needs();
    return kind.field != nullptr ? kind.field->options().GetExtension(schema::needs)
                                 : Needs::default_instance();
}

// A test makes every kind of request, so a misspelled declaration never reaches a release.
template <class Capability>
Capability declared_capability(const std::string& name) {
    const auto capability = capability_called<Capability>(name);
    ENSURE(capability.has_value());
    return *capability;
}

Scope declared_scope(const std::string& name) {
    const auto scope = scope_called(name);
    ENSURE(scope.has_value());
    return *scope;
}

Missing for_rule(const Access& access, const Kind& kind, const Needs& needs) {
    const auto capability = declared_capability<NamespaceCapability>;
    switch (needs.rule_case()) {
        case Needs::kInNamespace:
            return access.here(capability(needs.in_namespace()));
        case Needs::kToList:
            return access.for_list(capability(needs.to_list()));
        case Needs::kOnAllocation:
            return access.of_allocation(kind.value(), capability(needs.on_allocation()));
        case Needs::kOnEvaluation:
            return access.of_evaluation(kind.value(), capability(needs.on_evaluation()));
        case Needs::kOnDeployment:
            return access.of_deployment(kind.value(), capability(needs.on_deployment()));
        case Needs::kOnNodePool:
            return access.of_pool(kind.value(),
                                  declared_capability<NodePoolCapability>(needs.on_node_pool()));
        case Needs::kAsOperator:
            return access.as_operator(declared_capability<OperatorCapability>(needs.as_operator()));
        case Needs::kRead:
            return access.reading(declared_scope(needs.read()));
        case Needs::kWrite:
            return access.writing(declared_scope(needs.write()));
        case Needs::kByContent:
            return access.request.has_query() ? missing_for_query(access)
                                              : missing_for_write(access);
        case Needs::kCaller:
            if (needs.caller() == Needs::ANYONE) return {};
            if (needs.caller() == Needs::ANY_TOKEN) return access.known_caller();
            break;
        case Needs::RULE_NOT_SET:
            break;
    }
    return Access::management();
}

}  // namespace

Missing missing_as_declared(const Access& access) {
    const Kind kind = kind_of(access.request);
    const Needs& needs = declared_needs(access.request, kind);
    // Not even a management token may act as a server or as a node.
    if (needs.caller() == Needs::SERVER) return "a server";
    if (needs.caller() == Needs::OWN_NODE) return "the node's own secret";
    return access.caller.may_do_everything() ? Missing{} : for_rule(access, kind, needs);
}

}  // namespace drover::acl
