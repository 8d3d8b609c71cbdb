package org.uitto.entity.records;

import static org.uitto.entity.References.OnDelete.CASCADE;
import static org.uitto.entity.References.OnDelete.CLEAR;

import java.time.LocalDate;
import java.util.Optional;
import java.util.Set;
import org.uitto.entity.Indexed;
import org.uitto.entity.References;
import org.uitto.entity.Table;
import org.uitto.entity.UniqueKey;

/** A model like that of Spring's Petclinic. */
interface Petclinic {
    static Class<?>[] tables() {
        return new Class<?>[] {Owner.class, PetType.class, Pet.class, Specialty.class, Vet.class, Visit.class};
    }

    @Table
    record Owner(
            String firstName,
            @Indexed(then = "firstName") String lastName,
            @UniqueKey(ignoreCase = true) String email) {}

    @Table
    record PetType(@UniqueKey String name) {}

    @Table
    record Pet(
            @Indexed String name,
            @References(to = PetType.class) int typeId,

            @References(to = Owner.class, onDelete = CASCADE)
            String ownerId) {}

    @Table
    record Specialty(@Indexed String name) {}

    @Table
    record Vet(
            String name,

            @References(to = Specialty.class, onDelete = CLEAR)
            Set<String> specialtyIds) {}

    @Table
    record Visit(
            @Indexed LocalDate date,
            @References(to = Pet.class, onDelete = CASCADE) String petId,
            @References(to = Vet.class, onDelete = CLEAR) Optional<String> vetId) {}
}
