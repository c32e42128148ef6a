"""Reads the OpenAPI description that an agent serves, and checks JSON against the schemas in it."""
import re

TYPES = {"object": (dict,), "array": (list,), "string": (str,), "boolean": (bool,), "integer": (int,),
         "number": (int, float)}


def schema_in(part):
    """The JSON schema of a request body or of a response."""
    return part["content"]["application/json"]["schema"]


class Description:
    def __init__(self, document):
        self.paths, self.schemas = document["paths"], document["components"]["schemas"]

    def template_of(self, target):
        """The described path that a target matches, or None. A fixed segment wins over a parameter."""
        path = target.partition("?")[0].rstrip("/")
        for parameter in ("[^/]+", ".+"):  # some parameters may contain slashes
            if matching := [one for one in self.paths if re.fullmatch(re.sub(r"\{\w+\}", parameter, one), path)]:
                return min(matching, key=lambda one: [part.startswith("{") for part in one.split("/")])
        return None

    def operation(self, method, target):
        return self.paths.get(self.template_of(target), {}).get(method.lower())

    def errors(self, value, schema, path="$"):
        """How a value differs from a schema. This knows only the keywords that the agent writes."""
        if "$ref" in schema:
            schema = self.schemas[schema["$ref"].rpartition("/")[2]]
        if "type" not in schema:
            return []
        if value is None:
            return [] if schema.get("nullable") else [f"{path} is null"]
        if type(value) not in TYPES[schema["type"]]:
            return [f"{path} is not of type {schema['type']}"]
        if value not in schema.get("enum", [value]):
            return [f"{path} is none of {schema['enum']}"]
        if isinstance(value, list):
            return [error for item in value for error in self.errors(item, schema["items"], path + "[]")]
        found = []
        for name, member in value.items() if isinstance(value, dict) else ():
            inner = schema.get("properties", {}).get(name, schema["additionalProperties"])
            found += self.errors(member, inner, f"{path}.{name}") if inner else [f"{path}.{name} is not described"]
        return found
