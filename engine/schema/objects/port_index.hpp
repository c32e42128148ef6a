// Finds ports by their labels. A group can have thousands of ports, and as many places that name
// one.
#pragma once

#include <map>
#include <string_view>

namespace drover::schema {

class Allocation;
class NetworkResource;
class Port;
class PortMapping;
class TaskGroup;

// The ports must outlive the index. Of two with one label, it keeps the first.
template <class Element>
class PortIndex {
public:
    void add(const Element& port) { ports_.emplace(port.label(), &port); }
    [[nodiscard]] const Element* find(std::string_view label) const {
        const auto found = ports_.find(label);
        return found == ports_.end() ? nullptr : found->second;
    }

private:
    std::map<std::string_view, const Element*> ports_;
};
using DeclaredPorts = PortIndex<Port>;
using AllocatedPorts = PortIndex<PortMapping>;

void add_ports(const NetworkResource& network, DeclaredPorts& ports);
// Both leave out the networks of single tasks.
[[nodiscard]] DeclaredPorts ports_of(const TaskGroup& group);
[[nodiscard]] AllocatedPorts ports_of(const Allocation& allocation);

}  // namespace drover::schema
